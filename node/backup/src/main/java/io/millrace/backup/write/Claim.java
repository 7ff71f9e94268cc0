package io.millrace.backup.write;

import io.millrace.backup.format.BackupLink;
import io.millrace.coordination.codec.JsonCodec;
import io.millrace.coordination.failure.CorruptionException;
import io.millrace.storage.object.ObjectStore;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The files that an increment needs of one holder.
 *
 * @param claimant as seen from the holder
 * @param names    below the holder's folder
 */
record Claim(BackupLink claimant, Set<String> names) {
    static final JsonCodec<Claim> CODEC = JsonCodec.of("backup-claim", 1, Claim.class);
    private static final Pattern NAME = Pattern.compile("[0-9a-f]{32}-[0-9a-f]{32}");

    Claim {
        names = Set.copyOf(names);
    }

    private static String folder(String holder) {
        return holder + "/claims/";
    }

    static String keyOf(String holder, String claimant, String run) {
        return folder(holder) + claimant + "-" + run;
    }

    static List<String> keys(ObjectStore store, String holder) {
        return store.children(folder(holder))
                .stream()
                .filter(NAME.asMatchPredicate())
                .map(name -> folder(holder) + name)
                .toList();
    }

    void write(ObjectStore store, String holder, String run) {
        store.put(keyOf(holder, claimant.id(), run), CODEC.encode(this));
    }

    /** @throws UserException BACKUP_DAMAGED (601): then nobody knows which files may go */
    static Optional<Claim> read(ObjectStore store, String key) {
        return store.open(key, 0).map(stream -> {
            try (stream) {
                return CODEC.decode(stream.readAllBytes());
            } catch (CorruptionException | IOException e) {
                throw new UserException(ErrorCode.BACKUP_DAMAGED, "The file " + store.location() + "/" + key
                        + " cannot be read. It says what"
                        + " the increment with the id in its name needs, so no file beside it is deleted before that increment is",
                        e);
            }
        });
    }

    /** A claim may be handed on to a newer increment while the others are read. So this reads until none has come or gone. */
    static List<Claim> readAll(ObjectStore store, String holder) {
        while (true) {
            List<String> keys = keys(store, holder);
            List<Claim> claims = keys.stream().flatMap(key -> read(store, key).stream()).toList();
            if (claims.size() == keys.size() && keys(store, holder).equals(keys)) {
                return claims;
            }
            Allowance.checkCurrent();
        }
    }
}
