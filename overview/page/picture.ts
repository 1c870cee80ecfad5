// The parts of ClusterOverview.cs that the page reads. Times are RFC 3339.

export interface Sight {
    picture?: Picture;
    at?: string;
    lost?: string;
}

export interface Picture {
    status: Status;
    rollout: { phase: string; reason: string; nodes: { name: string; state: string; why?: string }[] };
    history: Activity[];
    revisions: { number: number; changes: string[]; diff?: string }[];
    pools: Pool[];
    virtualAddress?: string;
    addressHolder?: string;
    quotaBytes: number;
    databaseBytes: Record<string, number>;
    certificates: { name: string; node: string; notBefore?: string; notAfter: string; renewAt?: string }[];
    backups?: Backups;
    hidden: string[];
}

export interface Status {
    health: "healthy" | "degraded";
    problems: string[];
    notices: string[];
    cluster: { name: string; endpoint?: string; version?: string };
    conditions: Condition[];
    nodes: Node[];
    etcd?: {
        members: { name: string; isLeader: boolean; isLearner: boolean; healthy: boolean }[];
        latency?: {
            members: { name: string; diskMilliseconds: number; networkMilliseconds: number; stallMilliseconds?: number; isSlow: boolean }[];
        };
    };
    gate?: { holder?: GateEntry; waiting: GateEntry[] };
    rotation?: { name: string; step: string; waiting?: string; since?: string };
    upgrade?: {
        rehearsal?: { version: string; from: string; phase: string; message?: string };
        trial?: { version: string; from: string; emulatedVersion: string; phase: string; endsAt?: string; message?: string };
    };
}

export interface Condition {
    type: string;
    status: string;
    message?: string;
}

export interface GateEntry {
    node: string;
    reason: string;
    since?: string;
    waitsFor?: string;
}

export interface Node {
    name: string;
    ip?: string;
    ready: boolean;
    currentRevision?: number;
    targetRevision?: number;
    etcd?: string;
    components: { name: string; ready: boolean; message?: string }[];
}

export interface Activity {
    operation: string;
    kind: string;
    title: string;
    node?: string;
    step?: string;
    revision?: number;
    from: string;
    until?: string;
    failed: boolean;
}

export interface Pool {
    name?: string;
    applied?: Condition;
    workers: Worker[];
}

export interface Worker {
    name: string;
    ready?: boolean;
    kubelet?: string;
    note?: string;
}

export interface Backups {
    newestAt?: string;
    nextAt?: string;
    storedAt?: string;
    isEncrypted: boolean;
    bundles: Bundle[];
    spans: { source: string; node: string; from: string; until: string }[];
}

export interface Bundle {
    name: string;
    at: string;
    phase: string;
    message?: string;
    source?: string;
    node?: string;
    drill?: { passed: boolean; message: string; completedAt?: string };
}
