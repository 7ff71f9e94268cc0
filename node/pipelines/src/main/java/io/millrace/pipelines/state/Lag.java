package io.millrace.pipelines.state;

import java.util.List;

/** How far some topic partitions are behind: all their messages, and the times of the worst. NaN stands for what none of them knows. */
record Lag(double messages, double seconds, double retentionLeftSeconds) {
    static Lag of(List<PartitionShare> partitions) {
        double messages = Double.NaN;
        double seconds = Double.NaN;
        double left = Double.NaN;
        for (PartitionShare each : partitions) {
            messages = Trace.Figure.LAG_MESSAGES.combine(messages,
                    each.lagMessages() < 0 ? Double.NaN : (double) each.lagMessages());
            seconds = Trace.Figure.LAG_SECONDS.combine(seconds, each.lagSeconds());
            left = Trace.Figure.RETENTION_LEFT_SECONDS.combine(left, each.retentionLeftSeconds());
        }
        return new Lag(messages, seconds, left);
    }
}
