package io.millrace.database.access.credential;

import java.net.InetAddress;
import java.util.List;

/** Where a user may come from; without any origin, from nowhere, as {@code HOST NONE} says. */
public record Networks(List<Origin> origins) {
    public static final Networks ALL = new Networks(List.of(new Origin.Anywhere()));

    public static final Networks THIS_MACHINE = new Networks(List.of(Origin.THIS_MACHINE));

    public Networks {
        origins = List.copyOf(origins);
    }

    /** Asks the name service if there are names, so this is not for event loops. */
    public boolean contains(InetAddress address) {
        return origins.stream().anyMatch(origin -> origin.contains(address));
    }
}
