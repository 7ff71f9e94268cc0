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
 * Finds where the value of each member of a JSON object begins and ends, without converting the values. Each {@link #read} replaces the
 * previous object.
 *
 * <p>For speed, it expects an object to have the same names as the object before, and then only compares bytes. An object that differs from
 * an earlier one only in the digits of its values, as most of Debezium's {@code source} objects do, is matched as a whole. Malformed input
 * causes a {@link ParseFailure}. An instance belongs to one thread.
 */
final class JsonMembers {
    static final int ABSENT = -1;
    static final int MAX_DEPTH = 1000;

    /**
     * A new pattern for matching whole objects is made only after this many objects have matched none. Making one costs as much as reading
     * several objects, and many patterns never match.
     */
    static final int MISSES_PER_PATTERN = 256;
    private static final int MAX_PATTERN_BYTES = 2048;

    /**
     * An earlier object with the current names, as a pattern in which the digits of the values may differ. {@code starts} and {@code ends}
     * are the bounds of its values, counted from the object's start.
     */
    @SuppressWarnings("ArrayRecordComponent") // examples are never compared
    private record Example(DigitPattern pattern, int[] starts, int[] ends) {}

    /**
     * The name of one member, with the exact bytes that led up to its value in an earlier object. Those bytes reach from the end of the
     * previous value, or from the object's start, through the colon. A later object with the same bytes needs no parsing of the name.
     */
    private static final class Member {
        final String name;
        final byte[] head;
        final @Nullable JsonMembers inner;
        /**
         * The first eight bytes of {@code head}, which is the JSON text that leads up to the member's value; {@code last} has its last
         * eight. They let a head of up to 16 bytes be compared with two reads. If the head is shorter than eight bytes, {@code mask}
         * selects the bytes that belong to it.
         */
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
     * Creates a reader that can find some members quickly, and can read nested objects in the same pass.
     *
     * @param wanted the names that {@link #find} looks up, by their index in this list
     * @param nested by the name of a member, the reader that parses the member's value if that is an object
     */
    JsonMembers(List<String> wanted, Map<String, JsonMembers> nested) {
        this.wanted = wanted;
        this.nested = nested;
        this.wantedAt = new int[wanted.size()];
        Arrays.fill(wantedAt, ABSENT);
    }

    /**
     * Reads the JSON object that begins at {@code from}, and returns the position after its closing brace. The bytes are not copied, so
     * they must not change while the members are used.
     */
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

    /**
     * Parses the name of the JSON member with this index, after its bytes did not match those remembered from an earlier object, and
     * remembers it for the next objects. Returns false if the object ends at {@code from} instead.
     */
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

    /**
     * Returns the names of the current object's members, in order. The same list instance is returned for as long as the names stay the
     * same, so callers can detect a change by identity.
     */
    List<String> names() {
        return names;
    }

    /**
     * Returns the index of a member in the current object, or {@link #ABSENT} if the object lacks it.
     *
     * @param wantedIndex the index of the member's name in the list {@code wanted} that the constructor got
     */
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

    /** Returns the kind of JSON value that a member has. For {@link #ABSENT} the kind is NULL. */
    JsonKind kind(int member) {
        return member == ABSENT ? JsonKind.NULL : JsonKind.of(bytes[starts[member]]);
    }

    /** Whether the JSON text of a member's value is exactly these bytes. The result is false for {@link #ABSENT}. */
    boolean is(int member, byte[] json) {
        return member != ABSENT && ends[member] - starts[member] == json.length
                && startsWith(bytes, starts[member], ends[member], json);
    }

    /**
     * Returns the number that the digits at the end of a member's value spell, such as 12 for {@code "binlog.000012"}. Returns 0 if the
     * member is absent or does not end in a digit.
     */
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
