package io.covey.it.failover;

import io.covey.it.NodeProcess;
import io.covey.it.tenant.GreedyTenant;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** A tenant's quotas and data survive the kill of the node that has its clients, and a restore. */
@NullMarked
final class TenantFailover implements FailoverCheck {
    static final List<String> TENANCY = List.of("tenancy.attribute=tenant", "tenancy.required=false");

    private final FailoverSite site;
    private final GreedyTenant tenant;

    TenantFailover(FailoverSite site, int victim) {
        this.site = site;
        tenant = site.keep(new GreedyTenant(site.node(victim)));
    }

    @Override
    public void prepare() throws Exception {
        tenant.exceedQuotas();
    }

    @Override
    public void verify(int victim) throws Exception {
        tenant.use(site.node(victim + 1));
        tenant.recover();
        tenant.delete();
    }

    void verifyRestored(NodeProcess node) throws Exception {
        tenant.use(node);
        tenant.recover();
    }
}
