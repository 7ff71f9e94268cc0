package io.millrace.database.table.newfield;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.lease.Leases;
import io.millrace.database.session.QueryService;
import io.millrace.database.system.NewFieldStatus;
import io.millrace.database.system.NewFieldStatus.State;
import io.millrace.database.system.ShardWarning;
import io.millrace.database.table.definition.TableServices;
import io.millrace.database.table.engine.KafkaEngine;
import io.millrace.database.table.engine.TableEngine;
import io.millrace.formats.unknown.MemberPaths;
import io.millrace.formats.unknown.UnknownField;
import io.millrace.ingest.block.BlockSink;
import io.millrace.ingest.settings.NewFieldSettings;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Field;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** What this node knows of the new fields of its Kafka tables, and does about them. Any thread. */
public final class NewFields {
    /** The comment of each column that a Kafka table has added by itself. It is stored, so it must not change. */
    public static final String COLUMN_COMMENT = "Added for a new field of Kafka messages";
    private static final String STOPS = "{}. Messages with a new field wait until that is put right";
    private static final String LEFT_OUT = "Messages of {} have {} new fields that do not become columns, because of"
            + " kafka_max_added_columns or their names. See system.kafka_new_fields";

    private final TableServices services;
    private final Supplier<Catalog> catalogs;
    private final Function<TableEntry, TableEngine> engines;
    private final NewFieldRegistry registry = new NewFieldRegistry();
    private volatile List<KafkaEngine> tables = List.of();
    /** Null until the node can run statements. */
    private volatile @Nullable ColumnAdder adder;

    /** @param catalogs gives the one whose tables are open */
    public NewFields(TableServices services, Supplier<Catalog> catalogs, Function<TableEntry, TableEngine> engines) {
        this.engines = engines;
        this.services = services;
        this.catalogs = catalogs;
    }

    /** From now on columns can be added, until the result is closed. */
    public ColumnAdder start(QueryService statements, Leases leases, BooleanSupplier isAtEndOfLog) {
        ColumnAdder started = new ColumnAdder(services, catalogs, engines, statements, leases, isAtEndOfLog);
        adder = started;
        return started;
    }

    public BlockSink before(BlockSink views, KafkaEngine table) {
        return new NewFieldSink(views, table.entry(), table.settings().reading().newFields(), this);
    }

    /** Takes the tables that are open now, and forgets the fields of all others. */
    public void follow(Collection<TableEngine> open) {
        tables = open.stream().filter(KafkaEngine.class::isInstance).map(KafkaEngine.class::cast).toList();
        registry.retain(tables.stream().map(table -> table.entry().uuid()).collect(Collectors.toSet()));
    }

    /** Whether messages with these fields must not be committed under this definition of their table. */
    public boolean needsColumns(TableEntry table, NewFieldSettings settings, List<UnknownField> fields) {
        if (!settings.addsColumns() || fields.isEmpty()) {
            return false;
        }
        Catalog catalog = catalogs.get();
        if (!ColumnAdder.isCurrent(table, catalog)) {
            return true;
        }
        Set<String> admitted = new FieldAdmission(new ColumnPath(catalog, table), settings.maxAddedColumns(), engines)
                .admit(fields)
                .keySet();
        registry.announce(table.uuid(), fields.stream().filter(field -> admitted.contains(field.name())).toList());
        return !admitted.isEmpty();
    }

    /** See {@link ColumnAdder#add}. */
    public void addColumns(TableEntry table, NewFieldSettings settings, List<UnknownField> fields, Duration wait) {
        ColumnAdder started = adder;
        if (started == null) {
            throw new UserException(ErrorCode.UNFINISHED, "New columns are added when this node has started");
        }
        started.add(table, settings.maxAddedColumns(), fields, wait);
    }

    /** Counts the unknown fields of committed messages. */
    public void count(TableEntry table, List<UnknownField> fields) {
        registry.count(table.uuid(), fields);
    }

    public List<NewFieldStatus> status() {
        return tables.stream().flatMap(table -> status(table).stream()).toList();
    }

    /** States follow from the present catalog, so they are true whichever node has added a column. */
    private List<NewFieldStatus> status(KafkaEngine kafka) {
        TableEntry table = kafka.entry();
        NewFieldSettings settings = kafka.settings().reading().newFields();
        List<UnknownField> fields = registry.of(table.uuid());
        if (fields.isEmpty()) {
            return List.of();
        }
        Function<UnknownField, FieldAdmission.Verdict> judge = judgeOf(table, settings);
        List<Field> filled = table.columns()
                .stream()
                .filter(column -> column.isStored() && !column.name().equals(settings.keptIn()))
                .map(column -> new Field(column.name(), column.declaredType()))
                .toList();
        return fields.stream().map(field -> {
            FieldAdmission.Verdict verdict = MemberPaths.typeAt(filled, field.name())
                    .map(type -> new FieldAdmission.Verdict(State.ADDED, "", type.text()))
                    .orElseGet(() -> withAdviceForMembers(judge.apply(field), field.name(), filled));
            return new NewFieldStatus(table.name(), field, verdict.type(), verdict.state(), verdict.reason());
        }).toList();
    }

    private static FieldAdmission.Verdict withAdviceForMembers(FieldAdmission.Verdict verdict, String name,
            List<Field> columns) {
        return columns.stream()
                .filter(column -> name.startsWith(column.name() + ".")
                        && !MemberPaths.membersOf(column.type()).isEmpty())
                .findFirst()
                .map(tuple -> new FieldAdmission.Verdict(verdict.state(),
                        "A Tuple gets no members by itself. Add it to the type of " + tuple.name()
                                + " with MODIFY COLUMN, and to the target and the view",
                        verdict.type()))
                .orElse(verdict);
    }

    private Function<UnknownField, FieldAdmission.Verdict> judgeOf(TableEntry table, NewFieldSettings settings) {
        if (!settings.addsColumns()) {
            return field -> new FieldAdmission.Verdict(settings.onlyCounts() ? State.COUNTED : State.KEPT, "",
                    field.type());
        }
        ColumnPath way = new ColumnPath(catalogs.get(), table);
        FieldAdmission admission = new FieldAdmission(way, settings.maxAddedColumns(), engines);
        String obstacle = obstacle(way).orElse("");
        return field -> {
            FieldAdmission.Verdict verdict = admission.judge(field);
            if (verdict.state() != State.ADDING) {
                return verdict;
            }
            return new FieldAdmission.Verdict(State.ADDING,
                    obstacle.isEmpty() ? "It becomes a column before a message with it is committed" : obstacle,
                    verdict.type());
        };
    }

    private Optional<String> obstacle(ColumnPath way) {
        try {
            ColumnAdder.requireOpen(way, services.server().definers());
            return Optional.empty();
        } catch (UserException e) {
            return Optional.ofNullable(e.getMessage());
        }
    }

    /** They name no field, since those are the contents of messages. */
    public List<ShardWarning> warnings(Set<UUID> consumed) {
        return tables.stream()
                .filter(table -> consumed.contains(table.entry().uuid()))
                .flatMap(table -> warnings(table).stream())
                .toList();
    }

    private List<ShardWarning> warnings(KafkaEngine kafka) {
        if (!kafka.settings().reading().newFields().addsColumns()) {
            return List.of();
        }
        List<ShardWarning> warnings = new ArrayList<>();
        obstacle(new ColumnPath(catalogs.get(), kafka.entry()))
                .ifPresent(why -> warnings.add(ShardWarning.of(STOPS, why)));
        long leftOut = status(kafka).stream()
                .filter(each -> each.state() == State.OVER_LIMIT || each.state() == State.REFUSED)
                .count();
        if (leftOut > 0) {
            warnings.add(ShardWarning.of(LEFT_OUT, kafka.entry().name(), leftOut));
        }
        return warnings;
    }
}
