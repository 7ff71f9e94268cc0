package io.millrace.formats.input;

import io.millrace.values.text.ParseFailure;
import io.millrace.values.text.ValueReader;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The first members of a JSON object, as one object had them, for reading those of later objects without any bookkeeping. No column occurs
 * twice in it, so it need not note which are filled. Owned by one thread.
 *
 * <p>After many objects it joins its steps into method handles. The JIT compiles those for this very layout, with the keys as constants and
 * direct calls of the columns' readers.
 */
final class JsonLayout {
    /** Few enough for the JIT to inline. */
    private static final int STEPS_OF_A_HANDLE = 16;

    /** Reads the values that a column's reader cannot take as they are. */
    interface Others {
        /** The value of a key that no column takes, or a value that begins like {@code null}. Returns the place after it. */
        int read(JsonKeys.Key key, byte[] b, int p, int end);

        ParseFailure ofKey(ParseFailure e, int column);
    }

    /** @param reader null if no column takes the key */
    private record Step(JsonLayout layout, int number, JsonKeys.Key key, JsonLead lead, @Nullable ValueReader reader,
            Others others) {
        /** Returns the place after the value. Once a lead has not matched, each step returns the complement of its place. */
        int read(int p, byte[] b, int end) {
            if (p < 0) {
                return p;
            }
            int atValue = lead.match(b, p, end);
            if (atValue < 0 || atValue == end || b[atValue] <= ' ') {
                layout.readCount = number;
                return ~p;
            }
            if (reader == null || b[atValue] == 'n') {
                return others.read(key, b, atValue, end);
            }
            try {
                return reader.json(b, atValue, end);
            } catch (ParseFailure e) {
                throw others.ofKey(e, key.column);
            }
        }
    }

    private final Step[] steps;
    private final int columnCount;
    private MethodHandle @Nullable [] handles;
    private long objectsUntilJoined;
    private int readCount;

    /**
     * Follows the keys from {@code head} up to {@code last}. It ends early at a repeated key, or at one in another letter case than its
     * column's, since those depend on what is filled.
     */
    JsonLayout(JsonKeys.Key head, JsonKeys.Key last, ValueReader[] readers, Others others, long objectsUntilJoined) {
        List<Step> found = new ArrayList<>();
        Set<JsonKeys.Key> seen = new HashSet<>();
        for (JsonKeys.Key before = head; !seen.contains(last); before = found.getLast().key()) {
            JsonKeys.Key key = before.next;
            if (key == null || key.column >= 0 && !key.isExact || !seen.add(key)) {
                break;
            }
            found.add(new Step(this, found.size(), key, before.leadToNext, key.column < 0 ? null : readers[key.column],
                    others));
        }
        this.steps = found.toArray(new Step[0]);
        this.columnCount = (int) found.stream().filter(step -> step.reader() != null).count();
        this.objectsUntilJoined = objectsUntilJoined;
    }

    /** Reads members for as long as they are as expected, and returns the place after the last of them. */
    int read(byte[] b, int p, int end) {
        readCount = steps.length;
        MethodHandle[] joined = handles;
        int q = joined == null ? readInLoop(b, p, end) : readJoined(joined, b, p, end);
        return q < 0 ? ~q : q;
    }

    private int readInLoop(byte[] b, int p, int end) {
        if (--objectsUntilJoined == 0) {
            handles = handles();
        }
        int q = p;
        for (int i = 0; i < steps.length && q >= 0; i++) {
            q = steps[i].read(q, b, end);
        }
        return q;
    }

    private static int readJoined(MethodHandle[] joined, byte[] b, int p, int end) {
        try {
            int q = p;
            for (MethodHandle handle : joined) {
                q = (int) handle.invokeExact(q, b, end);
            }
            return q;
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException("a step has thrown a checked exception", e);
        }
    }

    private MethodHandle[] handles() {
        MethodHandle read;
        try {
            read = MethodHandles.lookup()
                    .findVirtual(Step.class, "read",
                            MethodType.methodType(int.class, int.class, byte[].class, int.class));
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("Step.read", e);
        }
        return IntStream.iterate(0, from -> from < steps.length, from -> from + STEPS_OF_A_HANDLE)
                .mapToObj(from -> join(read, from, Math.min(steps.length, from + STEPS_OF_A_HANDLE)))
                .toArray(MethodHandle[]::new);
    }

    /** As a tree, since the JIT inlines only to some depth. */
    private MethodHandle join(MethodHandle read, int from, int endExclusive) {
        if (endExclusive - from == 1) {
            return read.bindTo(steps[from]);
        }
        int middle = (from + endExclusive) / 2;
        MethodHandle second = MethodHandles.dropArguments(join(read, middle, endExclusive), 1, int.class);
        return MethodHandles.foldArguments(second, join(read, from, middle));
    }

    int size() {
        return steps.length;
    }

    /** How many of its members belong to columns. */
    int columnCount() {
        return columnCount;
    }

    /** How many members the last {@link #read} has read. */
    int readCount() {
        return readCount;
    }

    JsonKeys.Key key(int number) {
        return steps[number].key();
    }
}
