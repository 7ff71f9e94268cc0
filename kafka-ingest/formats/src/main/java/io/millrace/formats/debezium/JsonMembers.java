package io.millrace.formats.debezium;

import io.millrace.values.text.JsonKind;
import io.millrace.values.text.JsonScan;
import io.millrace.values.text.JsonText;
import io.millrace.values.text.ParseFailure;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Where the members of the last JSON object stand. It expects each object to have the names of the one before, and then only compares
 * bytes. An object that differs from an earlier one only in the digits of its values, as most {@code source}s do, is not read member by
 * member. Throws {@link ParseFailure}. Owned by one thread.
 */
final class JsonMembers {
    static final int ABSENT = -1;
    static final int MAX_DEPTH = 1000;

    /** Making a pattern costs as much as reading several objects, and many never match. */
    static final int MISSES_PER_PATTERN = 256;
    private static final int MAX_PATTERN_BYTES = 2048;

    /** An object with the present names, and where its values stand in it. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Example(DigitPattern pattern, int[] starts, int[] ends) {}

    /** A name, with the bytes from the end of the value before it, or from the object's start, to its colon. */
    private static final class Member {
        final String name;
        final byte[] head;
        final @Nullable JsonMembers inner;
        /** The first and the last eight bytes of the head. The mask has those that a shorter one has. */
        private final long first;
        private final long last;
        private final long mask;
        private final int lastAt;

        Member(String name, byte[] head, @Nullable JsonMembers inner) {
            this.name = name;
            this.head = head;
            this.inner = inner;
            byte[] padded = Arrays.copyOf(head, Math.max(head.length, Long.BYTES));
            this.lastAt = padded.length - Long.BYTES;
            this.mask = -1L >>> (Byte.SIZE * (padded.length - head.length));
            this.first = (long) JsonScan.LONGS.get(padded, 0);
            this.last = (long) JsonScan.LONGS.get(padded, lastAt);
        }

        boolean isAt(byte[] b, int p, int end) {
            if (lastAt > Long.BYTES || end - p < lastAt + Long.BYTES) {
                return startsWith(b, p, end, head);
            }
            return ((((long) JsonScan.LONGS.get(b, p) ^ first) | ((long) JsonScan.LONGS.get(b, p + lastAt) ^ last))
                    & mask) == 0;
        }
    }

    private final Map<String, JsonMembers> nested;
    private final List<String> wanted;
    private final int[] wantedAt;
    private final JsonText text = new JsonText();
    private Member[] members = new Member[0];
    private int[] starts = new int[0];
    private int[] ends = new int[0];
    private int knownCount;
    private boolean hasLearned;
    private List<String> names = List.of();
    private byte[] bytes = new byte[0];
    private @Nullable Example example;
    private int missCount;

    JsonMembers() {
        this(List.of(), Map.of());
    }

    /**
     * @param wanted the names for {@link #find}
     * @param nested these read the objects of their names, in the same pass
     */
    JsonMembers(List<String> wanted, Map<String, JsonMembers> nested) {
        this.wanted = wanted;
        this.nested = nested;
        this.wantedAt = new int[wanted.size()];
        Arrays.fill(wantedAt, ABSENT);
    }

    /** Returns the position after the object. */
    int read(byte[] b, int from, int end) {
        bytes = b;
        Example earlier = example;
        if (earlier != null && earlier.pattern().isAt(b, from, end)) {
            for (int i = 0; i < earlier.starts().length; i++) {
                starts[i] = from + earlier.starts()[i];
                ends[i] = from + earlier.ends()[i];
            }
            return from + earlier.pattern().length();
        }
        int after = readMembers(b, from, end);
        if (++missCount % MISSES_PER_PATTERN == 0) {
            example = exampleOf(from, after);
        }
        return after;
    }

    private @Nullable Example exampleOf(int from, int end) {
        if (!nested.isEmpty() || end - from < DigitPattern.LEAST_LENGTH || end - from > MAX_PATTERN_BYTES) {
            return null;
        }
        int[] ownStarts = new int[names.size()];
        int[] ownEnds = new int[names.size()];
        BitSet inValues = new BitSet();
        for (int i = 0; i < names.size(); i++) {
            ownStarts[i] = starts[i] - from;
            ownEnds[i] = ends[i] - from;
            inValues.set(ownStarts[i], ownEnds[i]);
        }
        return new Example(new DigitPattern(Arrays.copyOfRange(bytes, from, end), inValues::get), ownStarts, ownEnds);
    }

    private int readMembers(byte[] b, int from, int end) {
        int p = from;
        int count = 0;
        while ((count < knownCount && members[count].isAt(b, p, end)) || learn(count, p, end)) {
            Member member = members[count];
            p = JsonScan.skipSpace(b, p + member.head.length, end);
            starts[count] = p;
            JsonMembers inner = member.inner;
            p = inner != null && p < end && b[p] == '{' ? inner.read(b, p, end)
                    : JsonScan.skipField(b, p, end, MAX_DEPTH);
            ends[count++] = p;
        }
        if (hasLearned || count != names.size()) {
            listNames(count);
        }
        return JsonScan.skipSpace(b, count == 0 ? p + 1 : p, end) + 1;
    }

    private void listNames(int count) {
        List<String> present = Stream.of(members).limit(count).map(member -> member.name).toList();
        if (!present.equals(names)) {
            names = present;
            example = null;
            Arrays.setAll(wantedAt, i -> names.indexOf(wanted.get(i)));
        }
        hasLearned = false;
    }

    static boolean startsWith(byte[] b, int p, int end, byte[] prefix) {
        return end - p >= prefix.length && Arrays.equals(b, p, p + prefix.length, prefix, 0, prefix.length);
    }

    /** Returns false if the object ends there. */
    private boolean learn(int index, int from, int end) {
        int p = JsonScan.skipSpace(bytes, index == 0 ? JsonScan.expect('{', bytes, from, end) : from, end);
        if (p < end && bytes[p] == '}') {
            return false;
        }
        learnName(index, from, index == 0 ? p : JsonScan.expectSpacedComma(bytes, p, end), end);
        return true;
    }

    private void learnName(int index, int from, int p, int end) {
        if (p >= end || bytes[p] != '"') {
            throw JsonScan.noOpeningQuote(p);
        }
        if (index == members.length) {
            members = Arrays.copyOf(members, 2 * index + 8);
            starts = Arrays.copyOf(starts, members.length);
            ends = Arrays.copyOf(ends, members.length);
        }
        int headEnd = JsonScan.expect(':', bytes, JsonScan.skipSpace(bytes, text.read(bytes, p, end), end), end);
        String name = new String(text.source, text.from, text.length, StandardCharsets.UTF_8);
        members[index] = new Member(name, Arrays.copyOfRange(bytes, from, headEnd), nested.get(name));
        knownCount = Math.max(knownCount, index + 1);
        hasLearned = true;
    }

    /** The same list for as long as the names stay the same. */
    List<String> names() {
        return names;
    }

    /** The index of the member with one of the wanted names, or {@link #ABSENT}. */
    int find(int wantedIndex) {
        return wantedAt[wantedIndex];
    }

    byte[] bytes() {
        return bytes;
    }

    int start(int member) {
        return starts[member];
    }

    int end(int member) {
        return ends[member];
    }

    /** An absent member counts as null. */
    JsonKind kind(int member) {
        return member == ABSENT ? JsonKind.NULL : JsonKind.of(bytes[starts[member]]);
    }

    /** Whether the value has exactly these bytes. */
    boolean is(int member, byte[] json) {
        return member != ABSENT && ends[member] - starts[member] == json.length
                && startsWith(bytes, starts[member], ends[member], json);
    }

    /** The number that the digits at the end of a value make, as 12 of {@code "binlog.000012"}; 0 without any. */
    long digits(int member) {
        if (member == ABSENT) {
            return 0;
        }
        long value = DecimalDigits.valueOf(bytes, starts[member], ends[member]);
        return value == DecimalDigits.NONE ? lastDigits(member) : value;
    }

    private long lastDigits(int member) {
        long value = 0;
        for (int p = starts[member]; p < ends[member] && (bytes[p] != '"' || p == starts[member]); p++) {
            value = JsonScan.isDigit(bytes[p]) ? value * 10 + bytes[p] - '0' : 0;
        }
        return value & Long.MAX_VALUE;
    }

    String json(int member) {
        return member == ABSENT ? "null"
                : new String(bytes, starts[member], ends[member] - starts[member], StandardCharsets.UTF_8);
    }
}
