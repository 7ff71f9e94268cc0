package io.millrace.database.table.remote;

import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.NearestNames;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToIntFunction;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * In which order the replicas of a shard are asked: the healthiest first, and among equals this node, and then as
 * {@code load_balancing} says.
 *
 * @param self   the name of this node
 * @param faults of a node, lately
 * @param turn   rises with each query
 */
record ReplicaOrder(String self, SettingValues settings, ToIntFunction<String> faults, long turn,
        RandomGenerator random) {
    /** @throws UserException UNKNOWN_LOAD_BALANCING (212) */
    List<String> of(List<String> nodes) {
        List<String> order = balanced(nodes);
        Map<String, Integer> counts = nodes.stream()
                .collect(Collectors.toMap(node -> node, faults::applyAsInt, Math::max));
        boolean prefersSelf = settings.get(QuerySettings.PREFER_LOCALHOST_REPLICA);
        order.sort(Comparator.<String> comparingInt(node -> counts.getOrDefault(node, 0))
                .thenComparing(node -> !(prefersSelf && node.equals(self))));
        return order;
    }

    private List<String> balanced(List<String> nodes) {
        List<String> order = new ArrayList<>(nodes);
        String rule = settings.get(QuerySettings.LOAD_BALANCING);
        switch (rule.toLowerCase(Locale.ROOT)) {
            case "in_order" -> {
            }
            case "random" -> Collections.shuffle(order, random);
            case "round_robin" -> Collections.rotate(order, -Math.floorMod(turn, Math.max(1, order.size())));
            case "first_or_random" -> {
                long first = settings.get(QuerySettings.LOAD_BALANCING_FIRST_OFFSET);
                shuffleAndSort(order, node -> nodes.indexOf(node) == first ? 0 : 1);
            }
            case "nearest_hostname" -> shuffleAndSort(order, this::differingPlaces);
            case "hostname_levenshtein_distance" -> shuffleAndSort(order, node -> NearestNames.distance(node, self));
            default -> throw new UserException(ErrorCode.UNKNOWN_LOAD_BALANCING, "Unknown load_balancing '" + rule
                    + "'. Use random, in_order, round_robin, first_or_random, nearest_hostname or"
                    + " hostname_levenshtein_distance");
        }
        return order;
    }

    private void shuffleAndSort(List<String> order, ToIntFunction<String> distance) {
        Collections.shuffle(order, random);
        order.sort(Comparator.comparingInt(distance));
    }

    private int differingPlaces(String node) {
        return (int) IntStream.range(0, Math.min(node.length(), self.length()))
                .filter(i -> node.charAt(i) != self.charAt(i))
                .count();
    }
}
