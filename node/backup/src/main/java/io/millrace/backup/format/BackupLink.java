package io.millrace.backup.format;

import io.millrace.backup.place.BackupPlace;
import io.millrace.backup.place.BackupPlaces;
import io.millrace.coordination.codec.JsonCodec;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;

/**
 * How one backup names another.
 *
 * @param where {@code ../name} for a neighbour, so that copies of both find each other; else the place as in SQL
 */
public record BackupLink(String id, String where) {
    static final JsonCodec<BackupLink> CODEC = JsonCodec.bare(BackupLink.class);
    private static final String UP = "../";

    public BackupLink {
        if (!BackupHead.isId(id)) {
            throw new IllegalArgumentException("'" + id + "' is not the id of a backup");
        }
    }

    public static BackupLink between(BackupPlace from, BackupPlace to, String id) {
        boolean isNeighbour = to.parent().isPresent()
                && to.parent().map(BackupPlace::text).equals(from.parent().map(BackupPlace::text));
        return new BackupLink(id, isNeighbour ? UP + to.name() : to.text());
    }

    /** @throws UserException it leads to no place, or to one that is not allowed */
    public BackupPlace follow(BackupPlace from, BackupPlaces places, BackupPlace credentialsOf) {
        if (!where.startsWith(UP)) {
            return places.find(where, credentialsOf);
        }
        return from.parent()
                .filter(_ -> where.indexOf('/', UP.length()) < 0)
                .orElseThrow(() -> new UserException(ErrorCode.BAD_ARGUMENTS, where + " is no neighbour of " + from))
                .child(where.substring(UP.length()));
    }
}
