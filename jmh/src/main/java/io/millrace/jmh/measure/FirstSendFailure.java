package io.millrace.jmh.measure;

import io.millrace.deploy.cli.CommandException;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.jspecify.annotations.Nullable;

/** Remembers the first send of a producer that failed. Thread-safe. */
public final class FirstSendFailure implements Callback {
    private final AtomicReference<@Nullable Exception> first = new AtomicReference<>();

    @Override
    public void onCompletion(RecordMetadata sent, @Nullable Exception failure) {
        if (failure != null) {
            first.compareAndSet(null, failure);
        }
    }

    public boolean hasHappened() {
        return first.get() != null;
    }

    public void throwIfAny(String bootstrap) {
        Exception failure = first.get();
        if (failure != null) {
            throw new CommandException("producing to " + bootstrap + " failed: " + failure.getMessage(), failure);
        }
    }
}
