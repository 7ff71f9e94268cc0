package io.millrace.storage.sweep;

import io.millrace.coordination.log.ColdPlace;
import io.millrace.coordination.log.PartId;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The object of a cold part, or its unfinished upload. */
record ColdObject(String clusterId, UUID table, PartId part, boolean isUnfinished) {
    private static final Pattern KEY = Pattern.compile(
            "([^/]+)/([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})/([0-9a-f]{32})" + Pattern.quote(ColdPlace.SUFFIX));

    /** Empty unless a node could have written that key. */
    static Optional<ColdObject> parse(String key, boolean isUnfinished) {
        Matcher match = KEY.matcher(key);
        return match.matches()
                ? Optional.of(new ColdObject(match.group(1), UUID.fromString(match.group(2)),
                        PartId.parse(match.group(3)), isUnfinished))
                : Optional.empty();
    }

    String key() {
        return ColdPlace.folderOf(clusterId, table) + part + ColdPlace.SUFFIX;
    }
}
