import { el } from "./dom";

/** A saved or disconnected page keeps the time of its picture. */
export const clock: { frozen?: number } = {};

export function now(): number {
    return clock.frozen ?? Date.now();
}

export function duration(milliseconds: number): string {
    const seconds = Math.max(0, Math.round(milliseconds / 1000));
    if (seconds < 120) return `${seconds} s`;
    if (seconds < 7200) return `${Math.floor(seconds / 60)} min`;
    return seconds < 172800 ? `${Math.floor(seconds / 3600)} h` : `${Math.floor(seconds / 86400)} days`;
}

/** In the browser's time zone, as 2026-03-01 14:02:30. */
export function local(time: string | number): string {
    return new Date(time).toLocaleString("sv");
}

export function zone(): string {
    return Intl.DateTimeFormat().resolvedOptions().timeZone;
}

/** The distance between a time and now, which `refreshAges` keeps current. */
export function age(time: string): HTMLElement {
    return el("time", { dateTime: time, title: local(time) }, distance(time));
}

export function refreshAges(): void {
    for (const element of document.querySelectorAll("time")) {
        const text = distance(element.dateTime);
        if (element.textContent !== text) element.textContent = text;
    }
}

function distance(time: string): string {
    return duration(Math.abs(now() - Date.parse(time)));
}
