package io.millrace.pipelines.verify;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.time.Retry;
import io.millrace.database.session.QueryResult;
import io.millrace.database.statement.StatementCall;
import io.millrace.database.statement.StatementTask;
import io.millrace.database.statement.need.SystemNeeds;
import io.millrace.database.system.RowSink;
import io.millrace.database.table.mirror.MirrorTables;
import io.millrace.ingest.settings.VerificationSettings;
import io.millrace.pipelines.mirror.MirrorNode;
import io.millrace.pipelines.mirror.Mirrors;
import io.millrace.pipelines.source.SourceAddress;
import io.millrace.pipelines.source.SourceConnection;
import io.millrace.sql.access.Principal;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs SYSTEM VERIFY MIRROR. It stores a request for each table, and waits for the reports. A verification goes on if the statement ends. Thread-safe. */
public record VerifyMirror(Mirrors mirrors,
        Verifications verifications) implements StatementTask<Statement.SystemCommand> {

    private static final Schema COLUMNS = new Schema(Stream
            .of("table String", "verdict String", "compared_rows UInt64", "missing_rows UInt64", "extra_rows UInt64",
                    "different_rows UInt64", "repaired_rows UInt64", "changed_rows UInt64", "findings String",
                    "example_keys Array(String)", "notes Array(String)")
            .map(column -> column.split(" ", 2))
            .map(words -> new Field(words[0], DataTypes.parse(words[1])))
            .toList());

    @Override
    public QueryResult run(Statement.SystemCommand command, StatementCall call) {
        QualifiedName written = command.target();
        boolean repairs = command.modifiers().equals(List.of("REPAIR"));
        if (written == null || command.argument() != null || !(repairs || command.modifiers().isEmpty())) {
            throw new UserException(ErrorCode.SYNTAX_ERROR,
                    "Write SYSTEM VERIFY MIRROR table [REPAIR], or name a database");
        }
        MirrorNode node = mirrors.node();
        Catalog catalog = node.awaitCatalog();
        Principal user = call.context().principal();
        QualifiedName name = call.fullName(written);
        boolean isDatabase = SystemNeeds.namesDatabase(written, name, catalog, user);
        List<SourcedMirror> chosen = isDatabase ? ofDatabase(written.name(), catalog)
                : List.of(ofTable(catalog.require(name), catalog));
        for (SourcedMirror mirror : chosen) {
            // The report quotes keys.
            user.requireWhole(mirror.tables().target().database(), mirror.tables().target().name().name());
            var _ = mirror.addressFor(user, node);
        }
        Map<UUID, Long> requests = new HashMap<>();
        chosen.forEach(mirror -> requests.put(mirror.id(),
                verifications.update(mirror.id(), before -> before.requesting(repairs)).requestCount()));
        verifications.announce();
        List<List<Object>> rows = new ArrayList<>();
        List<VerifyReport> reports = new ArrayList<>();
        for (SourcedMirror mirror : chosen) {
            reports.add(await(mirror, Objects.requireNonNull(requests.get(mirror.id())), node, call.context()));
            rows.add(rowOf(mirror.tables().target().name().name(), reports.getLast()));
        }
        verifications.refresh();
        if (isDatabase && reports.stream().anyMatch(report -> report.verdict() != MirrorVerdict.UNDECIDED)) {
            rows.addAll(unmirrored(chosen, chosen.getFirst().addressFor(user, node)));
        }
        return call.rows(RowSink.blockOf(COLUMNS, rows));
    }

    private static List<SourcedMirror> ofDatabase(String database, Catalog catalog) {
        List<SourcedMirror> chosen = SourcedMirror.all(catalog)
                .stream()
                .filter(mirror -> mirror.tables().target().database().equals(database))
                .sorted(Comparator.comparing(mirror -> mirror.tables().target().name().name()))
                .toList();
        if (chosen.isEmpty()) {
            throw withoutSource("Database " + database + " has no mirror with a",
                    QualifiedName.of(database, MirrorTables.TOPICS));
        }
        return chosen;
    }

    private static SourcedMirror ofTable(TableEntry table, Catalog catalog) {
        MirrorTables mirror = MirrorTables.ofTarget(table, catalog);
        return SourcedMirror.of(mirror, catalog)
                .orElseThrow(() -> withoutSource("Mirror " + table.name() + " has no",
                        mirror.listingIn(catalog).orElse(mirror.queue()).name()));
    }

    private static UserException withoutSource(String beginning, QualifiedName queue) {
        return new UserException(ErrorCode.BAD_ARGUMENTS, beginning
                + " connection to its source. Create a named collection with host, port, database, user and password, and run ALTER TABLE "
                + SqlText.name(queue) + " MODIFY SETTING " + VerificationSettings.SOURCE + " = 'its name'");
    }

    private VerifyReport await(SourcedMirror mirror, long request, MirrorNode node, QueryContext context) {
        Retry pauses = Retry.doubling(Duration.ofMillis(10), Duration.ofMillis(100));
        while (true) {
            Verification now = verifications.of(mirror.id()).read().orElse(Verification.NONE);
            if (now.servedCount() >= request) {
                return now.last().orElseThrow();
            }
            if (now.requestCount() < request
                    || node.catalog().get().byUuid(mirror.id()).filter(queue -> !queue.isDetached()).isEmpty()) {
                throw new UserException(ErrorCode.ABORTED, "Mirror " + mirror.tables().target().name()
                        + " was dropped or detached, or has no source any more");
            }
            TablePair.pause(node, context.allowance(), pauses.nextPause());
        }
    }

    private static List<Object> rowOf(String table, VerifyReport report) {
        RowFindings found = report.findings();
        return List.of(table, report.verdict().word(), report.comparedRows(), found.missing(), found.extra(),
                found.different(), found.repaired(), found.changed(),
                report.text(), found.examples(), report.notes());
    }

    /** Returns a row for each table of the source that has no mirror, although others of its schema have. */
    private static List<List<Object>> unmirrored(List<SourcedMirror> chosen, SourceAddress address) {
        Set<String> mirrored = chosen.stream()
                .flatMap(mirror -> mirror.sourceNames().stream())
                .collect(Collectors.toSet());
        Set<String> schemas = mirrored.stream().map(VerifyMirror::schemaOf).collect(Collectors.toSet());
        try (SourceConnection source = address.connect()) {
            return source.tableNames()
                    .stream()
                    .filter(name -> !mirrored.contains(name) && schemas.contains(schemaOf(name)))
                    .flatMap(name -> source.table(name).stream())
                    .map(table -> List.<Object> of(table.name(), "not mirrored", 0, 0, 0, 0, 0, 0,
                            "No message has come for this table of the source. It is empty, new or renamed, or the connector leaves it out.",
                            List.of(), table.notes()))
                    .toList();
        }
    }

    private static String schemaOf(String table) {
        return table.substring(0, table.indexOf('.') + 1);
    }
}
