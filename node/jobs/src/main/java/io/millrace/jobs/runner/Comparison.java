package io.millrace.jobs.runner;

import io.millrace.catalog.definition.CatalogColumn;
import io.millrace.catalog.definition.EngineArguments;
import io.millrace.catalog.definition.MergeVariant;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.SourceRange;
import io.millrace.database.table.definition.ForwardingResolver;
import io.millrace.database.table.mergetree.MergeTreeDefinition;
import io.millrace.database.table.mergetree.MergeTreeSource;
import io.millrace.ingest.source.TopicIds;
import io.millrace.jobs.state.Job;
import io.millrace.jobs.state.JobTableNames;
import io.millrace.jobs.state.RunningJob;
import io.millrace.jobs.state.Totals;
import io.millrace.sql.function.Takes;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.syntax.SyntaxTrees;
import io.millrace.sql.table.TableResolver;
import io.millrace.sql.table.TableSource;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.DataType;
import io.millrace.values.type.decimal.DecimalType;
import io.millrace.values.type.number.NumberType;
import io.millrace.values.type.state.AggregateName;
import io.millrace.values.type.state.SimpleStateType;
import io.millrace.values.type.state.StateType;
import io.millrace.values.type.wide.WideIntegerType;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Compares a table with its shadow, the hidden table that a REBUILD or REPROCESS has filled, before the shadow's rows replace the table's.
 * Each shard computes its own {@link Totals}, such as counts and sums, and one node then fails the job if those of all shards show lost or
 * changed rows. The job's thread uses this object.
 */
record Comparison(JobServices services, RunningJob running) {
    /**
     * Rows that expire within this time are not counted, because the TTL removes rows from a table and from the job's hidden copy of it at
     * different times.
     */
    private static final Duration EXPIRY_MARGIN = Duration.ofMinutes(10);
    private static final Duration PEER_TIMEOUT = Duration.ofSeconds(5);
    private static final int MOST_SHOWN = 5;
    private static final AggregateName COUNT = new AggregateName("count", List.of());
    private static final AggregateName SUM = new AggregateName("sum", List.of());

    private static final TotalQuery ROWS = new TotalQuery("the number of rows", Totals.Kind.SUM, "count()");

    /**
     * Computes counts and sums over a table and over its shadow, the hidden table that the job has filled to replace it, in this node's
     * shard. For a rebuild, it first waits until the other live replicas have the shadow's parts.
     *
     * @param isReplaced tells which parts of the table the shadow takes the place of. Only those are counted
     */
    Totals take(TableEntry table, Predicate<PartFact> isReplaced) {
        TableEntry shadow = running.shadowOf(table);
        String name = JobTableNames.nameOf(table, running.catalog()).toString();
        services.tables().catchUp(table);
        services.tables().catchUp(shadow);
        if (running.job().kind() == Job.Kind.REBUILD) {
            awaitPeers(shadow);
            // The check at the start has missed this shard if it was down.
            new DetachedPartsCheck(services).requireNone(table, running.catalog());
        }
        MergeTreeSource old = services.mergeTree(table);
        MergeTreeSource next = services.mergeTree(shadow);
        List<TotalQuery> questions = running.job().terms().compares() ? questions(table, shadow, next.meaning())
                : List.of();
        Instant until = services.node().links().clock().latest().plus(EXPIRY_MARGIN);
        try (PartSnapshot all = old.replica().storage().snapshot();
                PartSnapshot before = all.only(part -> isReplaced.test(part.fact()));
                PartSnapshot after = next.replica().storage().snapshot()) {
            Function<Boolean, List<Totals.Measure>> measuring = isFinal -> measures(questions, old.limitedTo(before),
                    next.limitedTo(after), isFinal, unexpired(table, until, false));
            // Sums are first taken without FINAL, which is much quicker. FINAL changes a sum only if it overflows, and an earliest time
            // only if it drops rows of zeros. So it is needed only to confirm a loss.
            boolean isOfSums = running.job().kind() == Job.Kind.REPROCESS && !questions.contains(ROWS);
            List<Totals.Measure> quick = measuring.apply(!isOfSums);
            List<Totals.Measure> measures = isOfSums && quick.stream().anyMatch(Totals.Measure::hasShrunk)
                    ? measuring.apply(true)
                    : quick;
            if (running.job().kind() == Job.Kind.REBUILD) {
                return new Totals(table.uuid(), name, measures, List.of(), List.of());
            }
            Set<String> filled = partitionsOf(after);
            List<Totals.Measure> groups = measures(questions.isEmpty() ? List.of() : aboutGroups(table),
                    old.limitedTo(before), next.limitedTo(after), true, unexpired(table, until, true));
            List<Totals.Measure> rollUps = measures(questions.isEmpty() ? List.of()
                    : new RollUpQuestions(services.tableServices().contexts()).of(table, old), old.limitedTo(before),
                    next.limitedTo(after), true, unexpired(table, until, false));
            return new Totals(table.uuid(), name,
                    Stream.of(measures.stream(), rollUps.stream(), groups.stream(), offsets(before))
                            .flatMap(each -> each)
                            .toList(),
                    partitionsOf(before).stream().filter(partition -> !filled.contains(partition)).toList(),
                    List.copyOf(filled));
        }
    }

    private List<Totals.Measure> measures(List<TotalQuery> questions, MergeTreeSource table, MergeTreeSource shadow,
            boolean isFinal, String where) {
        List<Double> before = answers(questions, table, isFinal, where);
        List<Double> after = answers(questions, shadow, isFinal, where);
        return IntStream.range(0, questions.size())
                .mapToObj(i -> new Totals.Measure(questions.get(i).name(), questions.get(i).kind(), before.get(i),
                        after.get(i)))
                .toList();
    }

    /**
     * Returns a query that counts the groups of the table's TTL with GROUP BY, if it has one. The rows that such a TTL has rolled up are
     * old, so the source is most likely to have lost theirs. Of several rules the one with the fewest keys is taken, because only its
     * groups survive all rules.
     */
    private static List<TotalQuery> aboutGroups(TableEntry table) {
        return table.storage()
                .ttl()
                .stream()
                .map(DdlStatement.TtlElement::groupBy)
                .filter(keys -> !keys.isEmpty())
                .min(Comparator.comparingInt(List::size))
                .stream()
                .map(keys -> new TotalQuery("the number of groups of its TTL", Totals.Kind.SUM,
                        keys.stream().map(SqlText::format).collect(Collectors.joining(", ", "uniqExact(", ")"))))
                .toList();
    }

    /**
     * Waits until the other live replicas have the parts of the hidden table that a rebuild has filled. Once that table has replaced the
     * old one, a replica would answer no query of the table until it has them.
     */
    private void awaitPeers(TableEntry shadow) {
        try {
            services.mergesOf(shadow).drops().awaitReplicas(true, PEER_TIMEOUT);
        } catch (UserException e) {
            throw new RetriableException("other replicas are still fetching the new table", e);
        }
    }

    private static Set<String> partitionsOf(PartSnapshot parts) {
        return parts.parts()
                .stream()
                .map(part -> part.fact().tablePartition())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /**
     * Finds topic partitions of which Kafka has deleted messages that the old rows were made of. Each part records its ranges of offsets,
     * and those are compared with the first offset that the job could read.
     */
    private Stream<Totals.Measure> offsets(PartSnapshot before) {
        List<SourceRange> ranges = before.parts()
                .stream()
                .flatMap(part -> part.fact().sourceRanges().stream())
                .toList();
        return running.job()
                .progress()
                .shares()
                .values()
                .stream()
                .flatMap(share -> share.cursors().stream())
                .flatMap(cursor -> ranges.stream()
                        .filter(cursor::isOf)
                        .map(range -> new Totals.Measure(
                                "the first offset of " + range.topic() + "-" + range.topicPartition(),
                                Totals.Kind.FIRST_OFFSET, range.firstOffset(),
                                TopicIds.areOfTwo(range.topicId(), cursor.topicId()) ? Totals.NO_ROWS : cursor.first()))
                        .filter(Totals.Measure::hasShrunk)
                        .min(Comparator.comparingDouble(Totals.Measure::before))
                        .stream());
    }

    /**
     * Returns the aggregates by which a table is compared with the job's hidden copy of it. Only aggregates that merges do not change are
     * used. The number of rows is used only if the table has no summed columns, because a new key or another shard changes how many rows a
     * summing table has.
     */
    private static List<TotalQuery> questions(TableEntry table, TableEntry shadow, MergeTreeDefinition keys) {
        Map<String, TotalQuery> totals = exactTotals(table, shadow, keys);
        List<TotalQuery> questions = new ArrayList<>(totals.isEmpty() ? List.of(ROWS) : List.of());
        for (CatalogColumn column : comparable(table, shadow)) {
            if (isKey(column, keys) && Takes.TIME.test(column.type())) {
                questions.add(new TotalQuery("the earliest " + column.name(), Totals.Kind.FIRST_TIME,
                        "if(count() = 0, " + Totals.NO_ROWS + ", toFloat64(toDateTime64(min("
                                + SqlText.quotedIdentifier(column.name()) + "), 0, 'UTC')))"));
            } else if (totals.containsKey(column.name())) {
                questions.add(totals.get(column.name()));
            }
        }
        return questions;
    }

    /**
     * Returns, by column name, queries for the totals of the columns that a Summing or Aggregating engine adds up, if they do not depend on
     * the order of merges. Sums of floats do, so they are left out.
     */
    static Map<String, TotalQuery> exactTotals(TableEntry table, TableEntry shadow, MergeTreeDefinition keys) {
        EngineArguments engine = EngineArguments.of(shadow.engine().orElseThrow());
        Map<String, TotalQuery> totals = new HashMap<>();
        for (CatalogColumn column : comparable(table, shadow)) {
            String name = SqlText.quotedIdentifier(column.name());
            boolean isSummed = engine.variant() == MergeVariant.SUMMING && !isKey(column, keys)
                    && (engine.ofVariant().isEmpty() || SyntaxTrees.mentions(engine.ofVariant(), column.name()));
            if (isSummed && (Takes.INTEGER.test(column.type()) || column.type() instanceof DecimalType)) {
                totals.put(column.name(),
                        new TotalQuery("the sum of " + column.name(), Totals.Kind.SUM, "sum(" + name + ")"));
            } else if (engine.variant() == MergeVariant.AGGREGATING) {
                addingFunction(column.declaredType()).ifPresent(function -> totals.put(column.name(),
                        new TotalQuery("the total of " + column.name(), Totals.Kind.SUM, function + "(" + name + ")")));
            }
        }
        return totals;
    }

    /**
     * Returns the aggregate function that adds up a column of counts, or of sums of integers or decimals. It is empty for any other type.
     */
    private static Optional<String> addingFunction(DataType type) {
        return switch (type) {
            case StateType state when state.function().equals(COUNT) -> Optional.of("countMerge");
            case StateType state when isExactSum(state.function(), state.arguments()) -> Optional.of("sumMerge");
            case SimpleStateType state when isExactSum(state.function(), List.of(state.valueType())) ->
                Optional.of("sum");
            default -> Optional.empty();
        };
    }

    private static boolean isExactSum(AggregateName function, List<DataType> arguments) {
        return function.equals(SUM) && arguments.stream()
                .allMatch(type -> type instanceof DecimalType || type instanceof WideIntegerType
                        || (type instanceof NumberType number && !number.isFloating()));
    }

    private static List<CatalogColumn> comparable(TableEntry table, TableEntry shadow) {
        return shadow.columns()
                .stream()
                .filter(column -> column.isStored() && !shadow.retypedSince(table).contains(column))
                .toList();
    }

    private static boolean isKey(CatalogColumn column, MergeTreeDefinition keys) {
        return SyntaxTrees.mentions(List.of(keys.sortingKey(), keys.partitionKey()), column.name());
    }

    /**
     * Returns a WHERE clause that keeps the rows which no TTL removes before the given time. It is empty if the table has no such TTL.
     *
     * @param withGroups whether to keep the rows that a TTL only rolls up
     */
    private static String unexpired(TableEntry table, Instant until, boolean withGroups) {
        String rules = table.storage()
                .ttl()
                .stream()
                .filter(rule -> rule.destination() == null && (rule.groupBy().isEmpty() || !withGroups))
                .map(rule -> "((" + SqlText.format(rule.expression()) + ") > toDateTime(" + until.getEpochSecond() + ")"
                        + (rule.where() == null ? "" : " OR NOT ifNull(" + SqlText.format(rule.where()) + ", 0)") + ")")
                .collect(Collectors.joining(" AND "));
        return rules.isEmpty() ? "" : " WHERE " + rules;
    }

    private List<Double> answers(List<TotalQuery> questions, MergeTreeSource parts, boolean isFinal, String where) {
        if (questions.isEmpty()) {
            return List.of();
        }
        String sql = questions.stream()
                .map(question -> "toString(" + question.sql() + ")")
                .collect(Collectors.joining(", ", "SELECT ", " FROM t"))
                + (isFinal && parts.supportsFinal() ? " FINAL" : "") + where + " SETTINGS apply_mutations_on_fly = 1";
        return services.ask(sql, new OneTable(parts, services.tables()))
                .getFirst()
                .stream()
                .map(Double::valueOf)
                .toList();
    }

    /** Resolves every name of a table to one source. A query needs this to read a job's hidden table, which no name refers to. */
    private record OneTable(TableSource source, TableResolver tables) implements ForwardingResolver {
        @Override
        public Optional<TableSource> table(String database, String name) {
            return Optional.of(source);
        }
    }

    /**
     * Fails the job if the counts and sums of all shards show that its new rows differ from the old ones. For a rebuild any difference
     * counts, and for REPROCESS only a possible loss. It does nothing if {@code compare_before_swap} is off.
     *
     * @throws UserException INCORRECT_DATA (117) with the first few differences
     */
    void judge() {
        boolean isReprocessing = running.job().kind() == Job.Kind.REPROCESS;
        List<String> found = Totals.differences(
                running.job().progress().totals().values().stream().flatMap(List::stream).toList(), isReprocessing);
        if (!found.isEmpty() && running.job().terms().compares()) {
            throw new UserException(ErrorCode.INCORRECT_DATA, (isReprocessing
                    ? "The source may no longer have all rows, or another writer has added some: "
                    : "The new key or engine changes the rows that FINAL shows: ")
                    + String.join("; ", found.subList(0, Math.min(MOST_SHOWN, found.size())))
                    + ". If that is intended, set " + QuerySettings.COMPARE_BEFORE_SWAP + " = 0");
        }
    }
}
