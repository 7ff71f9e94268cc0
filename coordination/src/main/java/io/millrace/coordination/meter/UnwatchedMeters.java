package io.millrace.coordination.meter;

import java.util.function.DoubleSupplier;

final class UnwatchedMeters implements Meters {
    @Override
    public Counter counter(String name, String help, String... labels) {
        return new Counter();
    }

    @Override
    public Histogram durations(String name, String help, String... labels) {
        return new Histogram();
    }

    @Override
    public void gauge(String name, String help, DoubleSupplier value) {
        // never read
    }

    @Override
    public void gauges(String name, String help, Series series) {
        // never read
    }
}
