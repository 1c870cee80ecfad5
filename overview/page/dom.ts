// Builds elements. Strings become text nodes, so nothing from the cluster is ever parsed as markup.

export type Child = Node | string | false | undefined | Child[];

function nodesOf(child: Child): (Node | string)[] {
    return Array.isArray(child) ? child.flatMap(nodesOf) : child ? [child] : [];
}

export function fill(parent: Element, ...children: Child[]): void {
    parent.replaceChildren(...nodesOf(children));
}

export function el<K extends keyof HTMLElementTagNameMap>(
    tag: K,
    properties: Partial<HTMLElementTagNameMap[K]>,
    ...children: Child[]
): HTMLElementTagNameMap[K] {
    const element = Object.assign(document.createElement(tag), properties);
    fill(element, children);
    return element;
}

const signs = { good: "✓", bad: "✕", busy: "↻", unknown: "?" };

export type State = keyof typeof signs;

/** A state as a sign, a colour and words. */
export function state(kind: State, ...words: Child[]): HTMLElement {
    return el("span", { className: `state ${kind}` }, `${signs[kind]} `, words);
}

export function command(text: string): HTMLElement {
    const code = el("code", {}, text);
    const copy = el("button", { id: `copy ${text}`, ariaLabel: `Copy ${text}` }, "Copy");
    copy.onclick = async () => {
        getSelection()?.selectAllChildren(code);
        await navigator.clipboard.writeText(text);
        copy.textContent = "Copied";
    };
    return el("span", { className: "command" }, code, copy);
}

/** A message of cpctl, in which backticks enclose commands and names. */
export function message(text: string): Child[] {
    return text
        .split("`")
        .map((part, index) => (index % 2 === 0 ? part : /^(cpctl|kubectl|journalctl) /.test(part) ? command(part) : el("code", {}, part)));
}

export function table(headings: string[], rows: Child[][]): HTMLElement {
    const head = el(
        "tr",
        {},
        headings.map((heading) => el("th", { scope: "col" }, heading)),
    );
    const body = rows.map((row) =>
        el(
            "tr",
            {},
            row.map((cell) => el("td", {}, cell)),
        ),
    );
    return el("div", { className: "scrolls" }, el("table", {}, head, body));
}

export function bar(value: number, max: number): HTMLElement {
    return el("progress", { max, value: Math.max(0, value) });
}

/** A list whose end is folded away. */
export function folded(id: string, items: Child[], shown: number, wrap: (items: Child[]) => Child): Child[] {
    const rest = items.slice(shown);
    return [
        wrap(items.slice(0, shown)),
        rest.length > 0 && el("details", { id }, el("summary", { id: `${id} summary` }, `${rest.length} more`), wrap(rest)),
    ];
}
