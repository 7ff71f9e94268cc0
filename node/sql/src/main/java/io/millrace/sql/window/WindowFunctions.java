package io.millrace.sql.window;

import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;

/** The functions that exist only with OVER, by name in any letter case. */
public final class WindowFunctions {
    private static final Map<String, Function<WindowUse, WindowFunction>> BY_NAME = new TreeMap<>(
            String.CASE_INSENSITIVE_ORDER);

    static {
        BY_NAME.put("row_number", _ -> Rankings.rowNumber());
        BY_NAME.put("rank", Rankings::rank);
        BY_NAME.put("dense_rank", Rankings::denseRank);
        BY_NAME.put("denseRank", Rankings::denseRank);
        BY_NAME.put("percent_rank", Rankings::percentRank);
        BY_NAME.put("percentRank", Rankings::percentRank);
        BY_NAME.put("cume_dist", Rankings::cumulativeDistribution);
        BY_NAME.put("ntile", Rankings::ntile);
        BY_NAME.put("lag", use -> OtherRows.inPartition(use, -1));
        BY_NAME.put("lead", use -> OtherRows.inPartition(use, 1));
        BY_NAME.put("lagInFrame", use -> OtherRows.shifted(use, use.frameOrDefault(), -1));
        BY_NAME.put("leadInFrame", use -> OtherRows.shifted(use, use.frameOrDefault(), 1));
        BY_NAME.put("nth_value", OtherRows::nth);
        BY_NAME.put("nonNegativeDerivative", OtherRows::derivative);
    }

    private WindowFunctions() {}

    public static List<String> names() {
        return List.copyOf(BY_NAME.keySet());
    }

    public static boolean has(String name) {
        return BY_NAME.containsKey(name);
    }

    /** @throws UserException what is wrong with the arguments or the frame */
    public static WindowFunction bind(WindowUse use) {
        return Objects.requireNonNull(BY_NAME.get(use.name())).apply(use);
    }
}
