using Cpctl.Api.Contract.Resources;
using Cpctl.Api.Contract.Status;
using Cpctl.Api.Contract.Text;
using Cpctl.Machines.Configuration;
using Cpctl.NodeLocal;

namespace Cpctl.Machines.Service;

/// <summary>
/// <c>cpctl machine serve</c>: configures and reboots the machine for the node's agent, as <see cref="MachineStepPlanner"/> decides.
/// systemd runs it on the host, so it can undo a configuration under which no container runs and no API answers.
/// </summary>
public sealed class MachineService
{
    private const string DoubtedReboot =
        "the machine service's state was damaged, so the requested reboot may have happened already and is not carried out: "
        + "cancel it with `cpctl node reboot NAME --cancel`, and request it again if it is still needed";

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan DriftInterval = TimeSpan.FromSeconds(20);

    /// <summary>
    /// The back-off after a failed attempt to undo configuration drift. It is long because each attempt may contact a package mirror.
    /// </summary>
    private static readonly TimeSpan AfterFailedCorrection = TimeSpan.FromMinutes(2);

    private static readonly TimeSpan UpdatesInterval = TimeSpan.FromHours(1);
    private static readonly TimeSpan AfterFailedUpdatesCheck = TimeSpan.FromMinutes(5);

    private readonly NodePaths _paths;
    private readonly TimeProvider _time;
    private readonly Action<string> _log;
    private readonly MachineChangeLog _ledger;
    private readonly Systemd _systemd;
    private readonly MachineReconciler _settings;
    private readonly OsUpdateInstaller _updates;
    private readonly string _boot;
    private MachineState _state;
    private TimeSpan _nextCheck;
    private TimeSpan _nextUpdatesCheck;
    private MachineUpdatesStatus _found = new();
    private IReadOnlyList<string> _drift = [];
    private string? _corrected;
    private string? _rebootProblem;
    private string? _spareProblem;

    internal MachineService(NodePaths paths, HostCommandRunner programs, Action<string> log, TimeProvider time)
    {
        (_paths, _time, _log) = (paths, time, log);
        _ledger = new MachineChangeLog(paths);
        _systemd = new Systemd(programs);
        _settings = new MachineReconciler(paths, _ledger, programs, log);
        _updates = new OsUpdateInstaller(paths, programs, log);
        _state = MachineServiceStateStore.State(paths, new FileRepair(paths, time, log));
        _boot = BootId.OfMachineService(paths);
        // Delay the first drift check: after a boot, units may not have started yet.
        _nextCheck = _nextUpdatesCheck = Uptime + DriftInterval;
    }

    internal MachineServiceReport Report =>
        new(
            new MachineStatus
            {
                Id = _state.Target.Id,
                Phase = _state.Phase,
                Message = _rebootProblem ?? _state.Failure,
                Drift = _drift,
                Corrected = _corrected,
                Rebooted = _state.Rebooted,
                Updates = _state.Target.Spec.Updates is null ? null : _found with { Failure = _state.UpdateFailure },
            },
            _state.Phase is MachinePhases.Verifying or MachinePhases.RebootRequired ? _state.Since.Ticks : null,
            _spareProblem
        );

    private TimeSpan Uptime => _time.GetElapsedTime(0);

    /// <summary>Runs until the agent's request file is removed, or the cpctl binary is replaced; systemd starts the new one.</summary>
    /// <exception cref="InvalidDataException">The request is damaged; the agent writes it again.</exception>
    public static async Task RunAsync(
        NodePaths paths,
        TextWriter output,
        MachineServiceActivity progress,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        using var journal = new PhaseJournal(paths.MachineJournal, time, limit: 1 << 20);
        var service = new MachineService(paths, new HostCommandRunner(ProgramRunResult.RunAsync, progress), Log, time);
        var program = Path.Combine(paths.BinDirectory, "cpctl");
        var release = File.GetLastWriteTimeUtc(program);
        while (
            File.GetLastWriteTimeUtc(program) == release
            && MachineJson.Load(paths.MachineRequestFile, MachineJson.Default.MachineServiceRequest) is { } request
        )
        {
            progress.BeginFileAccess();
            var goesOn = await service.StepAsync(request, cancellationToken);
            service.SaveReport();
            if (!goesOn)
                await Task.Delay(Pause, time, cancellationToken);
        }

        void Log(string text)
        {
            output.WriteLine(text);
            journal.Append("machine", text, PhaseJournalState.Started);
        }
    }

    /// <summary>Writes the report for the agent. Its modification time shows the agent that a step has finished.</summary>
    internal void SaveReport() => MachineJson.Renew(_paths.MachineReportFile, Report, MachineJson.Default.MachineServiceReport, _time);

    /// <summary>Runs one step of the machine service, and returns whether the next step can start at once.</summary>
    internal async Task<bool> StepAsync(MachineServiceRequest request, CancellationToken cancellationToken)
    {
        var step = MachineStepPlanner.Next(_state, request, _boot, Uptime, _time.GetUtcNow());
        _rebootProblem = request.Reboot is { } asked && asked == _state.Doubted ? DoubtedReboot : null;
        var next = step switch
        {
            MachineStep.RecordNewBoot(var booted) => NoteBoot(booted),
            MachineStep.BeginConfigChange(var configuration) => await BeginAsync(configuration, cancellationToken),
            MachineStep.Apply => await ApplyAsync(cancellationToken),
            MachineStep.Commit => await CommitAsync(cancellationToken),
            MachineStep.MarkConfigFailed(var reason) => _state.GivenUp(reason),
            MachineStep.RollBackConfig => await FallBackAsync(cancellationToken),
            MachineStep.Reboot(var id) => await RebootAsync(_state with { Rebooting = id }, cancellationToken),
            _ => _state,
        };
        if (step is MachineStep.CheckDrift && Uptime >= _nextCheck)
            await CheckDriftAsync(cancellationToken);
        if (step is MachineStep.CheckDrift && Uptime >= _nextUpdatesCheck && _state.Good.Spec.Updates is { } policy)
        {
            _found = await _updates.CheckAsync(policy, _state.UpdateFailure is not null, cancellationToken);
            _nextUpdatesCheck = Uptime + (_found.Problem is null ? UpdatesInterval : AfterFailedUpdatesCheck);
        }

        return Save(next);
    }

    private MachineState NoteBoot(MachineState booted)
    {
        _ledger.Update(entries => entries.AtBoot.Clear());
        return booted;
    }

    private async Task<MachineState> BeginAsync(MachineConfiguration configuration, CancellationToken cancellationToken)
    {
        (_drift, _found, _nextUpdatesCheck) = ([], new() { Kernel = _found.Kernel }, TimeSpan.Zero);
        var begun = _state with { Target = configuration, Phase = MachinePhases.Applying, Failure = null };
        if (!_state.IsSettled())
            return begun;

        _settings.KeepKubelet();

        // Don't check the machine when retrying a failed OS update: the update may have broken a unit that only the retry repairs.
        var isRetry = _state.UpdateFailure is not null && (configuration with { Id = _state.Good.Id }).Write() == _state.Good.Write();
        return configuration.UpdatesToInstall() is null && (isRetry || await _settings.CompareAsync(configuration, cancellationToken) is [])
            ? begun.Committed()
            : begun;
    }

    private async Task<MachineState> ApplyAsync(CancellationToken cancellationToken)
    {
        var updatesNeedReboot = false;
        var problem = _state.Target.UpdatesToInstall() is { } policy
            ? await MachineException.ProblemOfAsync(async () =>
            {
                await _updates.InstallAsync(policy, cancellationToken);
                updatesNeedReboot = await _updates.NeedsRebootAsync(policy, cancellationToken);
            })
            : await _settings.ApplyAsync(_state.Target, cancellationToken);
        return problem is not null ? _state.GivenUp(problem)
            : updatesNeedReboot || _settings.NeedsReboot ? _state with { Phase = MachinePhases.RebootRequired, Since = Uptime }
            : _state.Verifying(Uptime);
    }

    private async Task<MachineState> CommitAsync(CancellationToken cancellationToken) =>
        await _settings.UnitProblemAsync(_state.Target, cancellationToken) is { } problem ? _state.GivenUp(problem) : _state.Committed();

    private async Task<MachineState> FallBackAsync(CancellationToken cancellationToken)
    {
        var problem = await _settings.RevertAsync(_state.Good, cancellationToken);
        if (_state.BootedWithTarget && _settings.NeedsReboot)
            return await RebootAsync(_state with { RebootsBack = true }, cancellationToken);

        var failure = problem is null ? _state.Failure : $"{_state.Failure}; and not everything could be undone: {problem}";
        return _state with { Phase = MachinePhases.Failed, Failure = failure, BootedWithTarget = false, RebootsBack = false };
    }

    private async Task<MachineState> RebootAsync(MachineState rebooting, CancellationToken cancellationToken)
    {
        Save(rebooting);
        _log("rebooting");
        _rebootProblem = await MachineException.ProblemOfAsync(() => _systemd.RunAsync(["reboot"], cancellationToken));
        return rebooting;
    }

    private async Task CheckDriftAsync(CancellationToken cancellationToken)
    {
        _nextCheck = Uptime + DriftInterval;
        MachineServiceStateStore.Rewrite(_paths, new FileRepair(_paths, _time, _log), _state);
        _spareProblem = MachineServiceStateStore.UpdateSpares(_paths);
        _drift = await _settings.CompareAsync(_state.Good, cancellationToken);
        if (_drift.Count == 0 || !_state.Good.CorrectsDrift)
            return;

        if (await _settings.CorrectAsync(_state.Good, cancellationToken) is { } problem)
            (_drift, _nextCheck) = ([.. _drift, $"the correction failed: {problem}"], Uptime + AfterFailedCorrection);
        else
            (_drift, _corrected) = ([], $"{Rfc3339.Seconds(_time.GetUtcNow())}: {string.Join("; ", _drift)}");
    }

    private bool Save(MachineState state)
    {
        if (state == _state)
            return false;

        MachineServiceStateStore.Save(_paths, state);
        if ((state.Target.Id, state.Phase) != (_state.Target.Id, _state.Phase))
            _log($"configuration {state.Target.Id} is {state.Phase}{(state.Failure is null ? "" : ": ")}{state.Failure}");
        _state = state;
        return true;
    }
}
