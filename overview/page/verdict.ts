import { command, el, folded, message, state, type Child } from "./dom";
import type { Condition, Picture, Status } from "./picture";
import type { Section } from "./section";
import { age } from "./time";

const list = (items: Child[]) =>
    el(
        "ul",
        {},
        items.map((item) => el("li", {}, item)),
    );

/** The condition Degraded joins its problems. A semicolon within parentheses is part of a remedy. */
const parts = (problem: string) => problem.replace(/^degraded: /, "").split(/; (?![^(]*\))/);

function readyWorkers(pools: Picture["pools"]): string {
    const known = pools.flatMap((pool) => pool.workers).filter((worker) => worker.ready !== undefined);
    return known.length === 0 ? "" : ` · ${known.filter((worker) => worker.ready).length} of ${known.length} workers ready`;
}

export const verdict: Section<
    Pick<Status, "health" | "problems" | "notices" | "cluster"> & { hidden: string[]; workers: string; available?: Condition }
> = {
    id: "verdict",
    select: ({ status: { health, problems, notices, cluster, conditions }, hidden, pools }) => ({
        health,
        problems,
        notices,
        cluster,
        hidden,
        workers: readyWorkers(pools),
        available: conditions.find((one) => one.type === "Available"),
    }),
    draw: ({ health, problems, notices, cluster, hidden, workers, available }) => [
        el("h1", {}, state(health === "healthy" ? "good" : "bad", `Cluster ${cluster.name} is ${health}`)),
        el("p", { className: "quiet" }, `${cluster.endpoint ?? ""} · Kubernetes ${cluster.version ?? "unknown"}`, workers),
        problems.length > 0 && [
            available?.status === "True" && el("p", {}, el("b", {}, "It still serves: "), available.message),
            el("div", { className: "problems" }, folded("problems", problems.flatMap(parts).map(message), 8, list)),
            !problems.join().includes("`") && el("p", {}, "To look further, run ", command("cpctl doctor"), "."),
        ],
        notices.length > 0 &&
            el(
                "details",
                { id: "notices" },
                el(
                    "summary",
                    { id: "notices summary" },
                    notices.length === 1 ? "1 notice of a risk" : `${notices.length} notices of risks`,
                ),
                list(notices.map(message)),
            ),
        hidden.length > 0 && el("p", { className: "quiet" }, message(`Not shown: ${hidden.join("; ")}.`)),
    ],
};

export const work: Section<Pick<Picture, "rollout"> & Pick<Status, "gate" | "rotation" | "upgrade">> = {
    id: "work",
    select: ({ rollout, status: { gate, rotation, upgrade } }) => ({ rollout, gate, rotation, upgrade }),
    draw({ rollout, gate, rotation, upgrade }) {
        const { trial, rehearsal } = upgrade ?? {};
        const isOpen = trial?.phase === "RollingOut" || trial?.phase === "Running";
        const isStopped = rollout.phase === "failed" || rollout.phase === "stalled";
        const lines = [
            rollout.phase !== "complete" && [
                state(isStopped ? "bad" : "busy", `Rollout${rollout.phase === "rollingOut" ? "" : ` ${rollout.phase}`}: `),
                message(rollout.reason),
                list(rollout.nodes.filter((node) => node.why).map((node) => [`${node.name} (${node.state}): `, message(node.why ?? "")])),
            ],
            rehearsal &&
                (isOpen || rehearsal.phase !== "Passed") && [
                    `Rehearsal of ${rehearsal.version}: ${rehearsal.phase}. `,
                    message(rehearsal.message ?? ""),
                ],
            trial &&
                trial.phase !== "Committed" &&
                trial.phase !== "Undone" && [
                    state("busy", `Trial of ${trial.version}: `),
                    isOpen ? `emulates ${trial.emulatedVersion}` : trial.phase,
                    isOpen && trial.endsAt && ` until ${new Date(trial.endsAt).toLocaleString()}`,
                    isOpen && [". End it with ", command("cpctl upgrade commit"), " or ", command("cpctl upgrade undo"), "."],
                ],
            rotation && [
                state("busy", `Rotation of ${rotation.name}: `),
                rotation.step,
                rotation.since && [" for ", age(rotation.since)],
                rotation.waiting && [": ", message(rotation.waiting)],
            ],
            gate?.holder && [
                `${gate.holder.node} holds the gate for ${gate.holder.reason}`,
                gate.holder.since && [", taken ", age(gate.holder.since), " ago"],
            ],
            ...(gate?.waiting ?? []).map((entry) => [`${entry.node} waits with ${entry.reason}: `, message(entry.waitsFor ?? "")]),
        ].filter(Boolean);
        return lines.length > 0 && [el("h2", {}, "Under way"), lines.map((line) => el("div", {}, line))];
    },
};
