package io.millrace.formats.debezium;

import io.millrace.values.text.JsonKind;
import io.millrace.values.text.JsonScan;
import io.millrace.values.text.JsonText;
import io.millrace.values.text.ParseFailure;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Where the members of the last JSON object stand. It expects each object to have the names of the one before, and then only compares
 * bytes. Throws {@link ParseFailure}. Owned by one thread.
 */
final class JsonMembers {
    static final int ABSENT = -1;
    static final int MAX_DEPTH = 1000;

    /** @param head the bytes from the name's opening quote to the value */
    @SuppressWarnings("ArrayRecordComponent") // never changed, never compared
    private record Member(String name, byte[] head, @Nullable JsonMembers inner) {}

    private final Map<String, JsonMembers> nested;
    private final List<String> wanted;
    private final int[] wantedAt;
    private final JsonText text = new JsonText();
    private Member[] members = new Member[0];
    private int[] starts = new int[0];
    private int[] ends = new int[0];
    private List<String> names = List.of();
    private byte[] bytes = new byte[0];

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
        int p = JsonScan.skipSpace(b, JsonScan.expect('{', b, from, end), end);
        int count = 0;
        boolean hasOtherNames = false;
        while (p >= end || b[p] != '}') {
            if (count > 0) {
                p = JsonScan.skipSpace(b, JsonScan.expect(',', b, p, end), end);
            }
            if (count >= names.size() || hasOtherNames || !startsWith(b, p, end, members[count].head())) {
                hasOtherNames = true;
                learn(count, p, end);
            }
            Member member = members[count];
            p = JsonScan.skipSpace(b, p + member.head().length, end);
            starts[count] = p;
            JsonMembers inner = member.inner();
            p = inner != null && p < end && b[p] == '{' ? inner.read(b, p, end)
                    : JsonScan.skipField(b, p, end, MAX_DEPTH);
            ends[count++] = p;
            p = JsonScan.skipSpace(b, p, end);
        }
        if (hasOtherNames || count != names.size()) {
            names = Stream.of(members).limit(count).map(Member::name).toList();
            Arrays.setAll(wantedAt, i -> names.indexOf(wanted.get(i)));
        }
        return p + 1;
    }

    static boolean startsWith(byte[] b, int p, int end, byte[] prefix) {
        return end - p >= prefix.length && Arrays.equals(b, p, p + prefix.length, prefix, 0, prefix.length);
    }

    private void learn(int index, int p, int end) {
        names = List.of(); // the object may be broken further on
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
        members[index] = new Member(name, Arrays.copyOfRange(bytes, p, headEnd), nested.get(name));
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
