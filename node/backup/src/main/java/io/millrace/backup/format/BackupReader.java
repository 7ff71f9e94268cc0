package io.millrace.backup.format;

import io.millrace.backup.place.BackupPlace;
import io.millrace.values.error.UserException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An open backup, from {@link BackupReaders}. For any thread. Failures are {@link UserException}s that name the file, also in streams.
 */
public final class BackupReader implements AutoCloseable {
    private final ReaderHandle handle;
    private final BackupHolders holders;
    private final Optional<BackupRelay> relay;
    private final Optional<String> secretKey;
    private final Runnable onClose;
    private volatile @Nullable BackupManifest manifest;

    /** @param relay to the node that has the places that are not shared; empty on that node */
    BackupReader(ReaderHandle handle, BackupHolders holders, Optional<BackupRelay> relay, Optional<String> secretKey,
            Runnable onClose) {
        this.handle = handle;
        this.holders = holders;
        this.relay = relay;
        this.secretKey = secretKey;
        this.onClose = onClose;
    }

    public BackupPlace place() {
        return handle.place();
    }

    public BackupHead head() {
        return handle.head();
    }

    /** Empty without a password. */
    public Optional<BackupKey> key() {
        return handle.key();
    }

    /** With the secrets, if the password or this node's {@code backups.secret_key} opens them. It is read when it is first needed. */
    public BackupManifest manifest() {
        BackupManifest known = manifest;
        if (known == null) {
            BackupFile overview = head().overview();
            String text = text(overview);
            known = BackupDamage.parsing(place(), overview.key(), () -> ContentsCodec.overview(text, secretKey));
            manifest = known;
        }
        return known;
    }

    /** By table partition, then by block number. An outbox is under its table's UUID. */
    public List<BackupPart> parts(UUID table, String shard) {
        return manifest().table(table)
                .rowsIn(shard)
                .map(rows -> lines(rows.list(), ContentsCodec::part))
                .orElse(List.of());
    }

    /** Each whole row of a KeeperMap table in RowBinary, as its map has it. */
    public List<byte[]> keeperRows(UUID table) {
        return manifest().table(table)
                .keeperRows()
                .map(file -> lines(file, ContentsCodec::keeperRow))
                .orElse(List.of());
    }

    /** The plain bytes, unbuffered. They are verified before the last one is handed out: BACKUP_DAMAGED (601). The caller closes it. */
    public InputStream open(BackupFile file) {
        BackupPlace at = placeOf(file.holder());
        Optional<InputStream> stored = relay.isPresent() && !at.isShared()
                ? relay.get().open(file, BackupKey.storedBytes(key(), file.sizeBytes()))
                : openStored(file);
        return new PieceStream(file, at, key(),
                stored.orElseThrow(() -> BackupDamage.of(at, file.key(), "is missing")));
    }

    Optional<InputStream> openStored(BackupFile file) {
        return holders.site(placeOf(file.holder()))
                .open(file.key(), file.offset(), BackupKey.storedBytes(key(), file.sizeBytes()));
    }

    /** The files of this backup and of the holders that were found, by key. Only on the node that opened the backup. */
    public Map<String, Long> storedSizes() {
        Map<String, Long> sizes = new HashMap<>();
        holders.places().forEach((id, at) -> sizes.putAll(holders.site(at).sizes(id)));
        return sizes;
    }

    /** @throws UserException NO_BASE_BACKUP (602) */
    public BackupPlace placeOf(String holder) {
        return holders.placeOf(holder);
    }

    /** For {@link BackupReaders#join} on any node, while this reader is open. It has keys and credentials: never store it. */
    public byte[] handle() {
        return ReaderHandle.CODEC.encode(handle);
    }

    private <T> List<T> lines(BackupFile file, Function<String, T> parser) {
        if (file.sizeBytes() == 0) {
            return List.of();
        }
        try (BufferedReader text = new BufferedReader(new InputStreamReader(open(file), StandardCharsets.UTF_8))) {
            return BackupDamage.parsing(place(), file.key(), () -> text.lines().map(parser).toList());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String text(BackupFile file) {

        if (file.sizeBytes() > 1 << 30) {
            throw BackupDamage.of(place(), file.key(), "is said to have an overview of " + file.sizeBytes() + " bytes");
        }
        try (InputStream stream = open(file)) {
            return new String(stream.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        onClose.run();
        relay.ifPresent(BackupRelay::close);
        holders.close();
    }
}
