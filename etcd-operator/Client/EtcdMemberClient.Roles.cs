using Etcdserverpb;

namespace Cpctl.Etcd.Client;

public sealed partial class EtcdMemberClient
{
    public async Task<IReadOnlyList<string>> RolesAsync(CancellationToken cancellationToken)
    {
        var auth = new Auth.AuthClient(_channel);
        var answer = await CallAsync(o => auth.RoleListAsync(new AuthRoleListRequest(), o), _timeouts.Read, cancellationToken);
        return [.. answer.Roles];
    }

    /// <summary>Adds a role without permissions. etcd accepts this under a NOSPACE alarm, because a role is not a key.</summary>
    public async Task AddRoleAsync(string name, CancellationToken cancellationToken)
    {
        var auth = new Auth.AuthClient(_channel);
        await CallAsync(o => auth.RoleAddAsync(new AuthRoleAddRequest { Name = name }, o), _timeouts.Change, cancellationToken);
    }

    public async Task DeleteRoleAsync(string name, CancellationToken cancellationToken)
    {
        var auth = new Auth.AuthClient(_channel);
        await CallAsync(o => auth.RoleDeleteAsync(new AuthRoleDeleteRequest { Role = name }, o), _timeouts.Change, cancellationToken);
    }
}
