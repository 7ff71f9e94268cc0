package io.millrace.catalog.access.credential;

import io.millrace.sql.syntax.UserClauses;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.net.InetAddress;
import java.util.List;

/** Where a user may come from; without any origin, from nowhere, as {@code HOST NONE} says. */
public record Networks(List<Origin> origins) {
    public static final Networks ALL = new Networks(List.of(new Origin.Anywhere()));

    public static final Networks THIS_MACHINE = new Networks(List.of(Origin.THIS_MACHINE));

    public Networks {
        origins = List.copyOf(origins);
    }

    /** @throws UserException BAD_ARGUMENTS (36) for a pattern that is invalid */
    public static Networks of(List<UserClauses.Host> hosts) {
        return new Networks(hosts.stream().map(Networks::origin).toList());
    }

    private static Origin origin(UserClauses.Host host) {
        String pattern = host.pattern();
        try {
            return switch (host.kind()) {
                case ANY -> new Origin.Anywhere();
                case LOCAL -> Origin.THIS_MACHINE;
                case NAME -> named(pattern);
                case REGEXP -> new Origin.HostPattern(pattern);
                case IP -> Origin.ofIp(pattern);
                case LIKE -> like(pattern);
            };
        } catch (IllegalArgumentException e) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "HOST " + host.kind() + " '" + pattern + "' cannot be used: " + e.getMessage(), e);
        }
    }

    private static Origin named(String name) {
        return name.equalsIgnoreCase("localhost") ? Origin.THIS_MACHINE : new Origin.Host(name);
    }

    /** Also what follows the {@code @} of a user's name, which may be a network or a plain name. */
    private static Origin like(String pattern) {
        if (pattern.contains("%") || pattern.contains("_")) {
            return new Origin.HostLike(pattern);
        }
        return pattern.matches("[0-9./]+") || pattern.contains(":") ? Origin.ofIp(pattern) : named(pattern);
    }

    /** Asks the name service if there are names, so this is not for event loops. */
    public boolean contains(InetAddress address) {
        return origins.stream().anyMatch(origin -> origin.contains(address));
    }
}
