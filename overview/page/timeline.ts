import { el, folded, state, table, type Child } from "./dom";
import { lanes } from "./lanes";
import type { Activity, Picture } from "./picture";
import type { Section } from "./section";
import { duration, local, now, zone } from "./time";

/** The activities of one operation, and when it ran. */
interface Operation {
    id: string;
    first: Activity;
    parts: Activity[];
    from: number;
    until: number;
}

/** Operations of one name that lie further apart are two, such as two reboots of a node. */
const gap = 10 * 60e3;

/** Work of the whole cluster gets a lane for each kind, because several kinds run at once. */
const laneOf = (part: Activity) => part.node ?? (part.kind === "rollout" ? part.operation : part.kind);

let chosen: string | undefined;

export const timeline: Section<Pick<Picture, "history" | "revisions"> & { nodes: string[]; tick: number }> = {
    id: "timeline",
    select: ({ history, revisions, status }) => ({
        history,
        revisions,
        nodes: status.nodes.map((node) => node.name),
        tick: Math.floor(now() / (history.some((one) => !one.until) ? 2e3 : 60e3)),
    }),
    draw({ history, revisions, nodes }, width, redraw) {
        const all = operations(history);
        const choose = (operation: Operation) => {
            chosen = chosen === operation.id ? undefined : operation.id;
            redraw();
        };
        const picked = all.find((operation) => operation.id === chosen);

        // Short operations vanish on a long axis, so it covers the last hour of work, or the chosen operation.
        const end = Math.max(...all.map((operation) => operation.until));
        const shown = picked ? [picked] : all.filter((operation) => operation.until > end - 3600e3);
        const [from, until] = [Math.min(...shown.map((one) => one.from)), Math.max(...shown.map((one) => one.until))];
        const margin = Math.max(5e3, (until - from) / 25);
        const marks = all.flatMap((operation) =>
            operation.parts.map((part) => ({
                id: `mark ${operation.id} ${part.node} ${part.from}`,
                lane: laneOf(part),
                from: Date.parse(part.from),
                until: endOf(part),
                text: `${part.failed ? "✕ " : ""}${part.step ?? part.title}`,
                title: [part.title, part.step, part.node, local(part.from), outcome([part])].filter(Boolean).join(", "),
                className: part.failed ? "bad" : part.until ? "" : "busy",
                choose: () => choose(operation),
            })),
        );
        const others = shown.flatMap((operation) => operation.parts.map((part) => laneOf(part)));
        const names = [...new Set([...nodes, ...others])].slice(0, 20);
        const row = (operation: Operation): Child => [
            el(
                "button",
                {
                    id: `operation ${operation.id}`,
                    className: "link",
                    ariaPressed: `${operation === picked}`,
                    onclick: () => choose(operation),
                },
                operation.first.title,
            ),
            local(operation.from),
            state(
                operation.parts.some((part) => part.failed) ? "bad" : operation.parts.every((part) => part.until) ? "good" : "busy",
                outcome(operation.parts),
            ),
            revisions
                .find((revision) => revision.number === operation.first.revision)
                ?.changes.slice(0, 2)
                .join("; "),
        ];
        return [
            el("h2", {}, "Timeline ", el("small", {}, `times in ${zone()}`)),
            all.length === 0
                ? el("p", { className: "quiet" }, "No operation is recorded yet.")
                : [
                      lanes(
                          width,
                          names,
                          marks.filter((mark) => names.includes(mark.lane)),
                          [from - margin, until + margin],
                      ),
                      folded("operations", all.toReversed().map(row), 5, (rows) =>
                          table(["Operation", "Began", "Result", "Changes"], rows as Child[][]),
                      ),
                  ],
            picked?.first.revision !== undefined && diff(picked.first.revision, revisions),
        ];
    },
};

function endOf(part: Activity): number {
    return part.until ? Date.parse(part.until) : Math.max(now(), Date.parse(part.from));
}

function outcome(parts: Activity[]): string {
    const took = duration(Math.max(...parts.map(endOf)) - Math.min(...parts.map((part) => Date.parse(part.from))));
    return parts.some((part) => !part.until)
        ? `running for ${took}`
        : parts.some((part) => part.failed)
          ? `failed after ${took}`
          : `took ${took}`;
}

function operations(history: Activity[]): Operation[] {
    const all: Operation[] = [];
    for (const part of history) {
        const from = Date.parse(part.from);
        const same = all.findLast(
            (one) => one.first.operation === part.operation && (part.revision !== undefined || from - one.until < gap),
        );
        if (same) {
            same.parts.push(part);
            same.until = Math.max(same.until, endOf(part));
        } else {
            all.push({ id: `${part.operation} ${part.from}`, first: part, parts: [part], from, until: endOf(part) });
        }
    }

    return all;
}

function diff(number: number, revisions: Picture["revisions"]): Child {
    const text = revisions.find((revision) => revision.number === number)?.diff;
    const line = (one: string) => el(one.startsWith("+") ? "ins" : one.startsWith("-") ? "del" : "span", {}, `${one}\n`);
    return [
        el("h3", {}, `What revision ${number} changes`),
        text === undefined
            ? el("p", { className: "quiet" }, "There is nothing to compare: the revision before it is not kept, or you may not read it.")
            : el("pre", { id: "diff", tabIndex: 0 }, text.split("\n").map(line)),
    ];
}
