package io.millrace.pipelines.verify;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.database.table.mirror.MirrorTables;
import io.millrace.formats.debezium.SourceHistory;
import io.millrace.ingest.settings.VerificationSettings;
import io.millrace.pipelines.mirror.MirrorNode;
import io.millrace.pipelines.mirror.MirrorState;
import io.millrace.pipelines.source.SourceAddress;
import io.millrace.sql.access.Principal;
import io.millrace.values.error.UserException;
import io.millrace.values.hash.Xxh3;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** A mirror that has a connection to its source, as of one catalog. Immutable. */
public record SourcedMirror(MirrorTables tables, VerificationSettings settings) {

    /** Returns empty if the mirror has no connection. A setting that its Kafka table lacks is that of its database. */
    public static Optional<SourcedMirror> of(MirrorTables mirror, Catalog catalog) {
        Optional<TableEntry> listing = mirror.listingIn(catalog);
        VerificationSettings settings = VerificationSettings.parse(
                name -> MirrorTables.setting(mirror.queue(), name)
                        .or(() -> listing.flatMap(topics -> MirrorTables.setting(topics, name)))
                        .orElse(""));
        return Optional.of(new SourcedMirror(mirror, settings))
                .filter(_ -> !settings.source().isEmpty() && !mirror.queue().isDetached());
    }

    static List<SourcedMirror> all(Catalog catalog) {
        return MirrorTables.all(catalog).flatMap(mirror -> of(mirror, catalog).stream()).toList();
    }

    UUID id() {
        return tables.queue().uuid();
    }

    MirrorState state() {
        return MirrorState.of(tables.queue());
    }

    boolean isInSnapshot() {
        return state().snapshot() == MirrorState.Snapshot.RUNNING || state().snapshot() == MirrorState.Snapshot.ENDING;
    }

    /** Returns a text that changes with each event which calls for a verification. */
    String occasion() {
        SourceHistory history = tables.history();
        return hashOf(List.of(settings.source(), history.layout(), history.changes(), history.snapshotAt(),
                isInSnapshot(), String.valueOf(state().question())));
    }

    static String hashOf(Object value) {
        byte[] text = value.toString().getBytes(StandardCharsets.UTF_8);
        return Long.toHexString(Xxh3.hash(text, 0, text.length));
    }

    /** @throws UserException if this user may not use the connection */
    SourceAddress addressFor(Principal user, MirrorNode node) {
        return SourceAddress.of(settings.source(), node.tables().collections(), user,
                node.services().server().allowedHosts().get());
    }

    /** Returns the names that the source table may have, the latest first. Messages without an envelope name it only by their topic. */
    List<String> sourceNames() {
        List<String> named = tables.history().noted().tables().reversed();
        return named.isEmpty()
                ? List.of(
                        tables.topic().substring(Math.min(tables.topic().length(), tables.topicPrefix().length() + 1)))
                : named;
    }
}
