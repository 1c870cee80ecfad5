import { fill, type Child } from "./dom";
import type { Picture } from "./picture";

/** A part of the page. It is drawn again only when its data changes, so that a selection of text survives. */
export interface Section<Data> {
    id: string;
    select(picture: Picture): Data;
    draw(data: Data, width: number, redraw: () => void): Child;
}

/** Returns the function that shows a picture in the section. */
export function mount<Data>(section: Section<Data>): (picture: Picture, force: boolean) => void {
    const host = document.getElementById(section.id)!;
    let drawn: string | undefined;
    return function show(picture, force) {
        latest.picture = picture;
        const data = section.select(picture);
        const text = JSON.stringify(data) ?? "";
        if (text === drawn && !force) return;

        drawn = text;
        const focused = host.contains(document.activeElement) ? document.activeElement : null;
        const open = [...host.querySelectorAll("details[open]")].map((details) => details.id);
        const width = host.parentElement!.clientWidth - 2 * parseFloat(getComputedStyle(host).paddingLeft) - 2;
        fill(
            host,
            section.draw(data, width, () => show(latest.picture!, true)),
        );
        for (const id of open) document.getElementById(id)?.setAttribute("open", "");
        if (focused?.id) document.getElementById(focused.id)?.focus({ preventScroll: true });
    };
}

const latest: { picture?: Picture } = {};
