package io.spirula.common.auth;

import io.spirula.common.config.Config;
import io.spirula.common.types.EntityType;
import java.time.Duration;

/**
 * The lifetimes of tickets.
 *
 * @param monitors the lifetime of tickets for monitors (auth_mon_ticket_ttl)
 * @param services the lifetime of tickets for other services (auth_service_ticket_ttl)
 */
public record TicketTimes(Duration monitors, Duration services) {
    public static final TicketTimes DEFAULT = new TicketTimes(Duration.ofHours(72), Duration.ofHours(1));

    Duration at(EntityType service) {
        return service == EntityType.AUTH ? monitors : services;
    }

    public static TicketTimes of(Config config) {
        return new TicketTimes(
                config.span("auth_mon_ticket_ttl", DEFAULT.monitors),
                config.span("auth_service_ticket_ttl", DEFAULT.services));
    }
}
