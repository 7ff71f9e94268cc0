package io.millrace.server.schema;

import io.millrace.formats.input.DecoderUnavailableException;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.RegisteredSchema;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** What the node has learned from schema registries. An answer serves only callers with the same URL and password. Any thread. */
final class Registries {
    /** How long a request may hold up consumers, counted from its start. */
    private static final long CONSUMER_PATIENCE_NS = 500_000_000;
    /** How long consumers get the same failure without a new request. */
    private static final long FAILURE_KEPT_NS = 1_000_000_000;

    private record SchemaId(RegistryAddress address, int id) {}

    private record Registration(RegistryAddress address, String subject, String text) {}

    private interface Call<T> {
        T run() throws RegistryFailure;
    }

    private final RecentAnswers<SchemaId, RegisteredSchema> schemas = new RecentAnswers<>(16 << 20);
    private final RecentAnswers<Registration, Integer> ids = new RecentAnswers<>(4 << 20);
    private final RecentAnswers<SchemaId, Attempt> attempts = new RecentAnswers<>(2 << 20);

    /** A request in the background. Its thread ends within the request's timeouts. */
    private final class Attempt {
        private final long startNs = System.nanoTime();
        private final CountDownLatch done = new CountDownLatch(1);
        private volatile @Nullable RegistryFailure failure;
        /** When a consumer first saw the end. A consumer may pause for long, and must still see a slow failure. */
        private volatile @Nullable Long seenNs;

        void run(RegistryApi api, SchemaId key) {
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
                if (done.await(startNs + CONSUMER_PATIENCE_NS - System.nanoTime(), TimeUnit.NANOSECONDS)
                        && seenNs == null) {
                    seenNs = System.nanoTime();
                }
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
            RegistryFailure failed = failure;
            if (failed != null) {
                throw failed.forDecoder();
            }
        }

        boolean isOutdated() {
            Long seen = seenNs;
            return seen != null && System.nanoTime() - seen > FAILURE_KEPT_NS;
        }
    }

    RegisteredSchema fetch(RegistryApi api, int id, boolean mayWait) {
        if (id < 0) {
            throw new UserException(ErrorCode.INCORRECT_DATA, "The schema id " + id + " is negative");
        }
        SchemaId key = new SchemaId(api.address(), id);
        RegisteredSchema known = schemas.find(key);
        if (known != null) {
            return known;
        }
        try {
            return mayWait ? withRetries(api.limits(), () -> load(api, key)) : loadInBackground(api, key);
        } catch (RegistryFailure e) {
            throw e.forDecoder();
        }
    }

    private RegisteredSchema loadInBackground(RegistryApi api, SchemaId key) {
        startOrJoin(api, key).await();
        RegisteredSchema loaded = schemas.find(key);
        if (loaded == null) {
            throw new DecoderUnavailableException(
                    "The schema registry " + api.address() + " has not sent schema " + key.id() + " yet", null);
        }
        return loaded;
    }

    private synchronized Attempt startOrJoin(RegistryApi api, SchemaId key) {
        Attempt last = attempts.find(key);
        if (last != null && !last.isOutdated()) {
            return last;
        }
        Attempt next = new Attempt();
        Thread.ofVirtual().name("schema-registry").start(() -> next.run(api, key));
        attempts.put(key, next, 0);
        return next;
    }

    private RegisteredSchema load(RegistryApi api, SchemaId key) throws RegistryFailure {
        RegisteredSchema schema = api.fetch(key.id());
        schemas.put(key, schema,
                schema.text().length() + schema.references().values().stream().mapToLong(String::length).sum());
        return schema;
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
