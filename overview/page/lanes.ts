import uPlot from "uplot";
import { el } from "./dom";
import { local } from "./time";

/** Something that happened in a lane. Times are in milliseconds. */
export interface Mark {
    id: string;
    lane: string;
    from: number;
    until: number;
    text: string;
    title: string;
    className: string;

    /** Receives the time that was clicked; for a key, the mark's end. */
    choose(time: number): void;
}

const laneHeight = 30;

/** Draws lanes over a time axis. The marks are buttons, so that the keyboard reaches them. */
export function lanes(width: number, names: string[], marks: Mark[], [from, until]: [number, number]): HTMLElement {
    const style = getComputedStyle(document.body);
    const grid = { stroke: style.getPropertyValue("--line"), width: 1 };
    const axis = { stroke: style.getPropertyValue("--quiet"), grid, ticks: { show: false }, font: `12px ${style.fontFamily}` };
    const label = (time: number, step: number) => local(time).slice(...(step < 60e3 ? [11] : until - from < 864e5 ? [11, 16] : [5, 16]));
    const host = el("div", { className: "lanes" });
    const plot = new uPlot(
        {
            width,
            height: names.length * laneHeight + 36,
            ms: 1,
            padding: [4, 28, 0, 0],
            legend: { show: false },
            cursor: { show: false },
            scales: { x: { range: [from, until] }, y: { range: [0, names.length], dir: -1 } },
            axes: [
                {
                    ...axis,
                    size: 32,
                    space: Math.min(110, width / 6),
                    values: (_plot, times, _axis, _space, step) => times.map((time) => label(time, step)),
                },
                {
                    ...axis,
                    size: Math.min(width / 3, 20 + 7.5 * Math.max(...names.map((name) => name.length))),
                    splits: () => names.map((_, index) => index + 0.5),
                    values: () => names,
                },
            ],
            series: [{}, { show: true, paths: () => null, points: { show: false } }],
        },
        [
            [from, until],
            [0, 0],
        ],
        host,
    );
    const share = (time: number) => (100 * (Math.min(until, Math.max(from, time)) - from)) / (until - from);
    for (const mark of marks.filter((one) => one.until >= from && one.from <= until)) {
        const button = el(
            "button",
            { id: mark.id, className: `mark ${mark.className}`, title: mark.title, ariaLabel: mark.title },
            mark.text,
        );
        button.style.left = `${share(mark.from)}%`;
        button.style.width = `${share(mark.until) - share(mark.from)}%`;
        button.style.top = `${names.indexOf(mark.lane) * laneHeight + 4}px`;
        button.onclick = (event) => {
            const clicked = plot.posToVal(event.clientX - plot.over.getBoundingClientRect().left, "x");
            mark.choose(event.detail === 0 ? mark.until : Math.min(mark.until, Math.max(mark.from, clicked)));
        };
        plot.over.append(button);
    }

    return host;
}
