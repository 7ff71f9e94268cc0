package io.millrace.formats.unknown;

import io.millrace.values.text.JsonText;
import io.millrace.values.text.SkippedKeys;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reports the keys that one named Tuple skips in JSON, under their paths. Expects them in the order of the object before, which avoids the
 * lookup. Owned by the decoder's thread.
 */
public final class UnknownMembers implements SkippedKeys {
    private static final class Member {
        final byte[] key;
        final byte[] path;
        /** The one that followed it last time. */
        @Nullable
        Member next;
        @Nullable
        FieldTally tally;
        long keptInRow = -1;

        Member(byte[] key, String path) {
            this.key = key;
            this.path = path.getBytes(StandardCharsets.UTF_8);
        }
    }

    private final UnknownFields unknown;
    private final String path;
    private final boolean isWatched;
    private final Map<String, Member> known = new HashMap<>();
    private Member previous = new Member(new byte[0], "");

    /** @param path of the Tuple: the name of its column, and those of the elements that lead to it */
    public UnknownMembers(UnknownFields unknown, String path) {
        this.unknown = unknown;
        this.path = path;
        this.isWatched = unknown.watches((path + ".").getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public SkippedKeys inside(String element) {
        return new UnknownMembers(unknown, path + "." + element);
    }

    @Override
    public void skipped(JsonText key, byte[] b, int from, int endExclusive) {
        if (!isWatched) {
            return;
        }
        Member member = previous.next;
        if (member == null
                || !Arrays.equals(member.key, 0, member.key.length, key.source, key.from, key.from + key.length)) {
            member = find(Arrays.copyOfRange(key.source, key.from, key.from + key.length));
        }
        previous = member;
        FieldTally tally = member.tally;
        if (tally != null && tally.onlyCounts(b, from, endExclusive)) {
            tally.count(unknown.message());
        } else if (unknown.keptColumn() == UnknownFields.NO_COLUMN || member.keptInRow != unknown.row()) {
            member.keptInRow = unknown.row(); // of two equal keys the first counts
            member.tally = unknown.note(tally, member.path, b, from, endExclusive);
        }
    }

    private Member find(byte[] key) {
        String name = new String(key, StandardCharsets.UTF_8);
        Member member = known.get(name);
        if (member == null) {
            member = new Member(key, path + "." + name);
            if (known.size() == UnknownFields.MAX_NAMES || key.length > UnknownField.MAX_NAME_BYTES) {
                return member; // not cached, so memory stays bounded
            }
            known.put(name, member);
        }
        previous.next = member;
        return member;
    }
}
