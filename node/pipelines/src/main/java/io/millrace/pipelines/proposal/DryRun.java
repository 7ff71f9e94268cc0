package io.millrace.pipelines.proposal;

import io.millrace.database.table.definition.TargetColumns;
import io.millrace.ingest.block.KeptMessage;
import io.millrace.lake.schema.ValueChecks;
import io.millrace.sql.execution.CompiledView;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.table.ColumnDefinition;
import io.millrace.sql.table.QueryContext;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TableResolver;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.UserException;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.type.Block;
import io.millrace.values.type.Field;
import io.millrace.values.type.Schema;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Takes a sample through the statements of a proposal, as they are written, and stores nothing.
 *
 * @param parsers  gives the parser of a Kafka table
 * @param contexts those of a view
 */
public record DryRun(Function<DdlStatement.CreateTable, SampleParser> parsers, TableResolver tables,
        Supplier<QueryContext> contexts) {
    private static final int SHOWN_MESSAGES = 100;
    private static final int SHOWN_BYTES = 4096;

    /** What the last target would store, and the messages that would become dead letters. */
    record Outcome(List<Block> stored, List<RejectedMessage> rejected) {}

    /** The proposal with the messages that its pipeline would reject, and the count of the rows that it would store. */
    public Proposal of(Proposal proposal, List<KeptMessage> messages) {
        Outcome outcome = run(proposal, messages);
        List<Proposal.Line> lines = new ArrayList<>(proposal.lines());
        lines.addAll(linesOf(outcome.stored().stream().mapToLong(Block::rowCount).sum(), outcome.rejected(),
                messages.size()));
        return new Proposal(lines);
    }

    static List<Proposal.Line> linesOf(long rowCount, List<RejectedMessage> rejected, int messageCount) {
        List<Proposal.Line> lines = new ArrayList<>();
        rejected.stream().limit(SHOWN_MESSAGES).map(DryRun::lineOf).forEach(lines::add);
        lines.add(Proposal.Line.note("accepted", rowCount, "A dry run of the sample gave " + rowCount
                + " rows, and rejected "
                + (rejected.isEmpty() ? "no message." : rejected.size() + " of " + messageCount + " messages.")));
        return lines;
    }

    Outcome run(Proposal proposal, List<KeptMessage> messages) {
        DdlStatement.CreateTable queue = tableIn(proposal.statement("queue"));
        Schema columns = new Schema(fieldsOf(queue));
        ParsedSample parsed = parsers.apply(queue).parse(messages, columns, queue.name().name());
        List<Field> read = parsed.rows().schema().fields();
        Function<Block, Block> pipeline = pipelineOf(proposal,
                definitionOf(queue, read.subList(columns.size(), read.size())));

        Outcome outcome = new Outcome(new ArrayList<>(), new ArrayList<>(parsed.rejected()));
        pass(parsed.rows(), parsed.accepted(), pipeline, outcome);
        return outcome;
    }

    /** From the rows of the Kafka table to those of the last target. */
    private Function<Block, Block> pipelineOf(Proposal proposal, TableDefinition queue) {
        Optional<TableDefinition> lake = proposal.findStatement("lake")
                .map(text -> definitionOf(tableIn(text), List.of()));
        TableDefinition first = proposal.findStatement("table")
                .map(text -> definitionOf(tableIn(text), List.of()))
                .or(() -> lake)
                .orElseThrow();
        Function<Block, Block> filled = viewOf(proposal.statement("view"), queue, first);
        Function<Block, Block> all = proposal.findStatement("lake_view")
                .map(view -> filled.andThen(viewOf(view, first, lake.orElseThrow())))
                .orElse(filled);
        return lake.isEmpty() ? all : all.andThen(DryRun::fitForLake);
    }

    private Function<Block, Block> viewOf(String statement, TableDefinition source, TableDefinition target) {
        var view = (DdlStatement.CreateMaterializedView) SqlParser.parse(statement).statement();
        CompiledView query = CompiledView.compile(view.query(), source, tables, contexts);
        TargetColumns columns = new TargetColumns(target, contexts.get().serverZone(), contexts);
        return rows -> columns.complete(query.apply(rows), null);
    }

    private static Block fitForLake(Block rows) {
        rows.schema().fields().forEach(field -> new ValueChecks(field, false).check(rows.column(field.name())));
        return rows;
    }

    private static DdlStatement.CreateTable tableIn(String statement) {
        return (DdlStatement.CreateTable) SqlParser.parse(statement).statement();
    }

    /** Halves what fails, down to single messages. */
    private static void pass(Block rows, List<KeptMessage> messages, Function<Block, Block> pipeline, Outcome outcome) {
        if (rows.rowCount() == 0) {
            return;
        }
        try {
            outcome.stored().add(pipeline.apply(rows));
            return;
        } catch (UserException e) {
            Allowance.checkCurrent(); // a cancelled query is not the fault of a message
            if (messages.size() == 1) {
                outcome.rejected().add(new RejectedMessage(messages.getFirst(), String.valueOf(e.getMessage())));
                return;
            }
        }
        List<KeptMessage> first = messages.subList(0, messages.size() / 2);
        int firstRows = first.stream().mapToInt(KeptMessage::rowCount).sum();
        pass(rows.slice(0, firstRows), first, pipeline, outcome);
        pass(rows.slice(firstRows, rows.rowCount()), messages.subList(first.size(), messages.size()), pipeline,
                outcome);
    }

    private static Proposal.Line lineOf(RejectedMessage rejected) {
        KeptMessage message = rejected.message();
        byte[] value = message.value().orElse(new byte[0]);
        return new Proposal.Line(Proposal.Kind.REJECTED, message.partition() + ":" + message.offset(),
                new String(value, 0, Math.min(value.length, SHOWN_BYTES), StandardCharsets.UTF_8), rejected.error());
    }

    private static List<Field> fieldsOf(DdlStatement.CreateTable create) {
        return create.definition()
                .columns()
                .stream()
                .map(column -> new Field(column.name(),
                        DataTypes.parse(Objects.requireNonNull(column.type()).toString())))
                .toList();
    }

    private static TableDefinition definitionOf(DdlStatement.CreateTable create, List<Field> virtualColumns) {
        return new TableDefinition(Objects.requireNonNull(create.name().database()), create.name().name(),
                new UUID(0, 0), "",
                fieldsOf(create).stream().map(field -> ColumnDefinition.plain(field.name(), field.type())).toList(),
                virtualColumns, List.of(), List.of(), null);
    }
}
