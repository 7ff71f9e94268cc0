package io.millrace.database.statement.alter;

import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.database.session.QueryResult;
import io.millrace.database.statement.StatementCall;
import io.millrace.database.statement.StatementTask;
import io.millrace.database.system.TypedRows;
import io.millrace.database.table.mergetree.MergeTreeSource;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.syntax.PartitionCommand;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.table.QueryContext;
import io.millrace.storage.store.PartRecord;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.storage.table.TableStorage;
import io.millrace.storage.table.VisiblePart;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * CHECK TABLE: compares the files on this node, and the objects of cold parts, with the checksums in the log. A damaged file is quarantined
 * and fetched again.
 */
public record TableCheck(TargetTables targets) implements StatementTask<Statement.CheckTable> {
    private static final List<String> BY_PART = List.of("part_path String", "is_passed UInt8", "message String");

    /** @param problem empty for a good part */
    private record Checked(String part, String problem) {}

    @Override
    public QueryResult run(Statement.CheckTable statement, StatementCall call) {
        QueryContext context = call.context();
        MergeTreeSource table = targets.mergeTree(call.fullName(statement.name()), targets.appliedCatalog()::require,
                "CHECK TABLE", context);
        List<Checked> parts = check(table.replica().storage(), choice(statement.parts(), table, context), context);
        if (parts.isEmpty() && statement.parts() instanceof PartitionCommand.NamedPart part) {
            throw new UserException(ErrorCode.NO_SUCH_DATA_PART,
                    "Table " + statement.name() + " has no part '" + part.name() + "' on this node");
        }
        return context.settings().get(QuerySettings.CHECK_QUERY_SINGLE_VALUE_RESULT)
                ? call.result(parts.stream().allMatch(part -> part.problem().isEmpty()))
                : call.rows(byPart(parts));
    }

    private Predicate<PartFact> choice(PartitionCommand.@Nullable Parts parts, MergeTreeSource table,
            QueryContext context) {
        if (parts == null) {
            return _ -> true;
        }
        return switch (parts) {
            case PartitionCommand.NamedPart named -> part -> part.name().equals(named.name());
            case PartitionCommand.InPartition in -> {
                Optional<String> id = table.partitionOf(in.partition(), context);
                yield part -> id.map(part.tablePartition()::equals).orElse(true);
            }
        };
    }

    private List<Checked> check(TableStorage storage, Predicate<PartFact> isChosen, QueryContext context) {
        Map<PartId, Checked> checked = new LinkedHashMap<>();
        try (PartSnapshot snapshot = storage.snapshot()) {
            snapshot.parts()
                    .stream()
                    .filter(part -> isChosen.test(part.fact()))
                    .forEach(part -> checked.put(part.partId(), new Checked(part.name(), problemOf(part, context))));
        }
        storage.partSet()
                .stream()
                .map(PartRecord::fact)
                .filter(isChosen)
                .filter(part -> storage.damaged().contains(part.partId()))
                .forEach(part -> checked.putIfAbsent(part.partId(),
                        new Checked(part.name(), "found damaged before; see system.replication_queue")));
        return List.copyOf(checked.values());
    }

    private String problemOf(VisiblePart part, QueryContext context) {
        context.checkRunning();
        try {
            part.stored().verifyFile();
            return "";
        } catch (CorruptionException e) {
            return String.valueOf(e.getMessage());
        } catch (UserException e) {
            if (e.code() != ErrorCode.S3_ERROR) {
                throw e;
            }
            return String.valueOf(e.getMessage());
        }
    }

    private static Block byPart(List<Checked> parts) {
        return TypedRows.block(BY_PART,
                parts.stream()
                        .map(part -> List.<Object> of(part.part(), part.problem().isEmpty(), part.problem()))
                        .toList());
    }
}
