package io.spirula.common.auth;

import static io.spirula.common.config.GlobalConf.AUTH_MON_TICKET_TTL;
import static io.spirula.common.config.GlobalConf.AUTH_SERVICE_TICKET_TTL;

import io.spirula.common.config.Config;
import io.spirula.common.types.EntityType;
import java.time.Duration;

/**
 * The lifetimes of tickets.
 *
 * @param monitors the lifetime of tickets for monitors (auth_mon_ticket_ttl)
 * @param services the lifetime of tickets for other services (auth_service_ticket_ttl)
 */
public record TicketLifetimes(Duration monitors, Duration services) {
    public static final TicketLifetimes DEFAULT = of(Config.defaults());

    Duration at(EntityType service) {
        return service == EntityType.AUTH ? monitors : services;
    }

    /**
     * Returns the rotation period of a service's secrets. Except for AUTH, it is three quarters of the ticket lifetime,
     * the time after which clients renew a ticket. A renewed ticket thus has a new secret id; otherwise kernel clients
     * would keep presenting the old ticket. Source: ceph_x_update_authorizer in Linux's net/ceph/auth_x.c.
     */
    Duration ofSecrets(EntityType service) {
        return service == EntityType.AUTH ? monitors : services.multipliedBy(3).dividedBy(4);
    }

    public static TicketLifetimes of(Config config) {
        return new TicketLifetimes(config.get(AUTH_MON_TICKET_TTL), config.get(AUTH_SERVICE_TICKET_TTL));
    }
}
