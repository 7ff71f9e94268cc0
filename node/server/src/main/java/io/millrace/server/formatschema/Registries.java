package io.millrace.server.formatschema;

import io.millrace.formats.input.DecoderUnavailableException;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.RegisteredSchema;
import io.millrace.values.text.SchemaId;
import java.util.OptionalInt;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** What the node has learned from schema registries. An answer serves only callers with the same URL and password. Any thread. */
final class Registries {
    /** How long a request may hold up consumers, counted from its start. */
    private static final long CONSUMER_TIMEOUT_NS = 500_000_000;
    /** How long consumers get the same failure without a new request. */
    private static final long FAILURE_KEPT_NS = 1_000_000_000;

    /** So many answers in a row must say that a schema is unknown. Behind a load balancer they come from several instances. */
    private static final int AGREEING_ANSWERS = 3;
    /** Between the node's repeated requests for unknown schemas, however many consumers meet them. */
    private static final long REPEAT_PAUSE_NS = 15_000_000;

    private record Lookup(RegistryAddress address, SchemaId id) {}

    /** The registry's answer to a statement that it has no such schema. */
    private record Denial(RegistryFailure failure, long askedNs, long answeredNs) {}

    private record Registration(RegistryAddress address, String subject, String text) {}

    private interface Call<T> {
        T run() throws RegistryFailure;
    }

    private final RecentAnswers<Lookup, RegisteredSchema> schemas = new RecentAnswers<>(16 << 20);
    private final RecentAnswers<Registration, Integer> ids = new RecentAnswers<>(4 << 20);
    private final RecentAnswers<Lookup, Attempt> attempts = new RecentAnswers<>(2 << 20);
    private final RecentAnswers<Lookup, Denial> denials = new RecentAnswers<>(1 << 20);
    private final AtomicLong lastRepeatNs = new AtomicLong(System.nanoTime());

    /** A request in the background. Its thread ends within the request's timeouts. */
    private final class Attempt {
        private final long startNs = System.nanoTime();
        private final CountDownLatch done = new CountDownLatch(1);
        private volatile @Nullable RegistryFailure failure;
        /** When a consumer first saw the end. A consumer may pause for long, and must still see a slow failure. */
        private volatile @Nullable Long seenNs;

        void run(RegistryApi api, Lookup key) {
            try {
                var _ = load(api, key);
            } catch (RegistryFailure e) {
                failure = e;
            } finally {
                done.countDown();
            }
        }

        void await() {
            try {
                if (done.await(startNs + CONSUMER_TIMEOUT_NS - System.nanoTime(), TimeUnit.NANOSECONDS)
                        && seenNs == null) {
                    seenNs = System.nanoTime();
                }
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
            RegistryFailure failed = failure;
            if (failed != null) {
                throw failed.forDecoder(System.nanoTime() - startNs);
            }
        }

        boolean isOutdated() {
            Long seen = seenNs;
            return seen != null && System.nanoTime() - seen > FAILURE_KEPT_NS;
        }
    }

    RegisteredSchema fetch(RegistryApi api, SchemaId id, boolean mayWait) {
        if (id instanceof SchemaId.Numbered numbered && numbered.number() < 0) {
            throw new UserException(ErrorCode.INCORRECT_DATA, "The " + id + " is negative");
        }
        Lookup key = new Lookup(api.address(), id);
        RegisteredSchema known = schemas.find(key);
        if (known != null) {
            return known;
        }
        return mayWait ? loadNow(api, key) : loadInBackground(api, key);
    }

    private RegisteredSchema loadNow(RegistryApi api, Lookup key) {
        long startNs = System.nanoTime();
        Denial last = denials.find(key);
        if (last != null && startNs - last.answeredNs() < FAILURE_KEPT_NS) {
            throw last.failure().forDecoder(startNs - last.askedNs());
        }
        try {
            return withRetries(api.limits(), () -> load(api, key));
        } catch (RegistryFailure e) {
            if (e.kind() == RegistryFailure.Kind.UNKNOWN_SCHEMA) {
                denials.put(key, new Denial(e, startNs, System.nanoTime()), 0);
            }
            throw e.forDecoder(System.nanoTime() - startNs);
        }
    }

    private RegisteredSchema loadInBackground(RegistryApi api, Lookup key) {
        startOrJoin(api, key).await();
        RegisteredSchema loaded = schemas.find(key);
        if (loaded == null) {
            throw new DecoderUnavailableException(
                    "The schema registry " + api.address() + " has not answered for " + key.id() + " yet", null);
        }
        return loaded;
    }

    private synchronized Attempt startOrJoin(RegistryApi api, Lookup key) {
        Attempt last = attempts.find(key);
        if (last != null && !last.isOutdated()) {
            return last;
        }
        Attempt next = new Attempt();
        Thread.ofVirtual().name("schema-registry").start(() -> next.run(api, key));
        attempts.put(key, next, 0);
        return next;
    }

    private RegisteredSchema load(RegistryApi api, Lookup key) throws RegistryFailure {
        RegisteredSchema schema = askUntilSure(api, key.id());
        schemas.put(key, schema, schema.text().length() + schema.references()
                .entrySet()
                .stream()
                .mapToLong(each -> (long) each.getKey().length() + each.getValue().length())
                .sum());
        return schema;
    }

    /** The last request names no subject: some registries find an id only under the subject that it was registered with. */
    private RegisteredSchema askUntilSure(RegistryApi api, SchemaId id) throws RegistryFailure {
        for (int answers = 1; answers < AGREEING_ANSWERS; answers++) {
            try {
                return api.fetch(id);
            } catch (RegistryFailure e) {
                if (e.kind() != RegistryFailure.Kind.UNKNOWN_SCHEMA) {
                    throw e;
                }
                awaitTurn();
            }
        }
        return api.fetch(id instanceof SchemaId.Numbered numbered ? new SchemaId.Numbered(numbered.number(), "") : id);
    }

    private void awaitTurn() throws RegistryFailure {
        long nowNs = System.nanoTime();
        long turnNs = lastRepeatNs.updateAndGet(last -> nowNs + Math.max(0, last - nowNs) + REPEAT_PAUSE_NS);
        try {
            TimeUnit.NANOSECONDS.sleep(turnNs - nowNs);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new RegistryFailure(RegistryFailure.Kind.REFUSED, "The request to the schema registry was stopped");
        }
    }

    static OptionalInt latestId(RegistryApi api, String subject) {
        try {
            return withRetries(api.limits(), () -> api.latestId(subject));
        } catch (RegistryFailure e) {
            throw new UserException(ErrorCode.NETWORK_ERROR,
                    "Cannot get the latest schema of " + subject + ": " + e.getMessage(), e);
        }
    }

    int register(RegistryApi api, String subject, String type, String text) {
        Registration key = new Registration(api.address(), subject, text);
        Integer known = ids.find(key);
        if (known != null) {
            return known;
        }
        try {
            int id = withRetries(api.limits(), () -> api.register(subject, type, text));
            ids.put(key, id, (long) subject.length() + text.length());
            return id;
        } catch (RegistryFailure e) {
            throw new UserException(ErrorCode.NETWORK_ERROR, "Cannot register the schema: " + e.getMessage(), e);
        }
    }

    private static <T> T withRetries(RegistryLimits limits, Call<T> call) throws RegistryFailure {
        for (int retry = 0;; retry++) {
            Allowance.checkCurrent();
            try {
                return call.run();
            } catch (RegistryFailure e) {
                if (e.kind() != RegistryFailure.Kind.AWAY || retry == limits.retries()) {
                    throw e;
                }
                try {
                    Thread.sleep(limits.pauseMs(retry));
                } catch (InterruptedException _) {
                    Thread.currentThread().interrupt();
                    throw e;
                }
            }
        }
    }
}
