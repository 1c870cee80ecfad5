import { el, fill, message, state, table, type Child } from "./dom";
import type { Node, Pool, Worker } from "./picture";
import type { Section } from "./section";

type Card = Node & { isMemberDown: boolean; address?: string };

export const nodes: Section<Card[]> = {
    id: "nodes",
    select({ status, virtualAddress, addressHolder }) {
        return status.nodes.map((node) => ({
            name: node.name,
            ip: node.ip,
            ready: node.ready,
            currentRevision: node.currentRevision,
            targetRevision: node.targetRevision,
            etcd: node.etcd,
            components: node.components,
            isMemberDown: status.etcd?.members.find((member) => member.name === node.name)?.healthy === false,
            address: node.name === addressHolder ? virtualAddress : undefined,
        }));
    },
    draw: (cards) => [el("h2", {}, "Control plane"), el("div", { className: "cards" }, cards.map(card))],
};

function card(node: Card): HTMLElement {
    const isChanging = node.currentRevision !== node.targetRevision;
    const [kind, words] = node.isMemberDown
        ? (["bad", "etcd is down"] as const)
        : node.ready
          ? (["good", "ready"] as const)
          : isChanging
            ? (["busy", "changing"] as const)
            : (["bad", "not ready"] as const);

    // When the node itself is in doubt, so is its last report.
    const isOld = kind === "bad" && node.components.every((component) => component.ready);
    return el(
        "article",
        { className: kind, ariaLabel: node.name },
        el("h3", {}, node.name, " ", state(kind, words)),
        el(
            "p",
            { className: "quiet" },
            `${node.ip ?? ""} · revision ${node.currentRevision ?? "none"}`,
            isChanging && ` → ${node.targetRevision}`,
        ),
        el(
            "p",
            { className: "badges" },
            node.etcd && !node.isMemberDown && el("span", {}, node.etcd === "leader" ? "★ etcd leader" : `etcd ${node.etcd}`),
            node.address && el("span", {}, `virtual address ${node.address}`),
        ),
        isOld && el("p", { className: "quiet" }, "Its last report, which may be old:"),
        el(
            "ul",
            { className: "plain" },
            node.components.map((component) =>
                el(
                    "li",
                    {},
                    state(isOld ? "unknown" : component.ready ? "good" : kind === "busy" ? "busy" : "bad", component.name),
                    !component.ready && [": ", message(component.message ?? "not ready")],
                ),
            ),
        ),
    );
}

/** Rows of a pool that are shown at most. The search finds the others. */
const mostRows = 50;

const search = el("input", { id: "search", type: "search", placeholder: "Find a worker", ariaLabel: "Find a worker" });

export const workers: Section<Pool[]> = {
    id: "workers",
    select: (picture) => picture.pools,
    draw(pools) {
        const found = el("div", {});
        search.oninput = () => fill(found, pools.map(pool));
        fill(found, pools.map(pool));
        return pools.length > 0 && [el("h2", {}, "Workers"), search, found];
    },
};

function pool({ name, applied, workers }: Pool): Child {
    const down = workers.filter((worker) => worker.ready === false);
    const isNoted = (worker: Worker) => worker.ready === false || worker.note !== undefined;
    const matches = workers.filter((worker) => worker.name.includes(search.value.trim()));
    const [first, rest] = search.value ? [matches, []] : [matches.filter(isNoted), matches.filter((worker) => !isNoted(worker))];
    const count =
        workers[0]?.ready === undefined
            ? `${workers.length} workers`
            : state(down.length > 0 ? "bad" : "good", `${workers.length - down.length} of ${workers.length} ready`);
    return [
        el("h3", {}, name ? `Pool ${name}` : "Without a pool", " ", count),
        applied && applied.status !== "True" && el("p", {}, message(applied.message ?? "")),
        rows(first),
        rest.length > 0 &&
            el("details", { id: `pool ${name}` }, el("summary", { id: `pool ${name} summary` }, `${rest.length} at rest`), rows(rest)),
    ];
}

function rows(workers: Worker[]): Child {
    const row = ({ name, ready, kubelet, note }: Worker) => [
        name,
        ready !== undefined && state(ready ? "good" : "bad", ready ? "ready" : "not ready"),
        kubelet,
        note,
    ];
    return [
        workers.length > 0 && table(["Worker", "Node", "Kubelet", "Note"], workers.slice(0, mostRows).map(row)),
        workers.length > mostRows && el("p", { className: "quiet" }, `and ${workers.length - mostRows} more: search by name`),
    ];
}
