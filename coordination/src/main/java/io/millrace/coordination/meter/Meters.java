package io.millrace.coordination.meter;

import java.util.function.DoubleSupplier;

/**
 * The registry of the node's counters, gauges and histograms. Labels are given as names
 * and values in turn; their values must be few and known, never texts of users. Asking twice for one name and the same labels
 * gives the same counter or histogram. Safe for use by many threads.
 */
public interface Meters {
    /** Meters that are never read: for tests and simulations. */
    Meters NONE = new UnwatchedMeters();

    /** What is counted since the process started. */
    Counter counter(String name, String help, String... labels);

    /** Durations: recorded in nanoseconds, shown in seconds. The name ends in {@code _seconds}. */
    Histogram durations(String name, String help, String... labels);

    /** One value, computed when the metrics are read. {@link Double#NaN} means that it is not known now, and is not shown. */
    void gauge(String name, String help, DoubleSupplier value);

    /** A value for each of several things that come and go. */
    void gauges(String name, String help, Series series);

    /**
     * Supplies the values of a gauge. Called by the thread that reads the metrics: it must not wait for the network, nor change anything.
     */
    @FunctionalInterface
    interface Series {
        void tell(Reader to);
    }

    /** Takes the values of a gauge. */
    @FunctionalInterface
    interface Reader {
        void value(double value, String... labels);
    }
}
