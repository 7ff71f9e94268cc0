package io.millrace.pipelines.mirror;

import io.millrace.database.table.mirror.MirrorTables;
import io.millrace.formats.debezium.ChangeColumns;
import io.millrace.formats.debezium.ChangePosition;
import io.millrace.formats.debezium.SourceEvent;
import io.millrace.formats.debezium.SourceHistory;
import io.millrace.formats.debezium.SourceLayout;
import io.millrace.formats.debezium.SourceLayout.SourceColumn;
import io.millrace.formats.debezium.SourceNotes;
import io.millrace.pipelines.mirror.Answer.Kind;
import io.millrace.pipelines.mirror.TablePlan.PlannedColumn;
import io.millrace.sql.syntax.SqlText;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.type.DataType;
import io.millrace.values.type.TypeTraits;
import io.millrace.values.type.ValueText;
import java.nio.charset.StandardCharsets;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides how the columns of a mirror, which is a copy of a source table, must change when a message shows that the source has other
 * columns or another key, or has a value that does not fit its column (step 2 in {@code package-info}). It only computes the table settings
 * in which the decision is stored, and runs no statement.
 *
 * @param now the mirror's present settings
 * @param columns the source's columns as the Kafka table declares them, without the {@code _cdc_} columns. The user may have left some out,
 *     or chosen their types
 * @param at the position of the message that waits for the change
 */
record ChangePlanner(MirrorSettings now, Map<String, DataType> columns, ChangePosition at) {
    static ChangePlanner of(MirrorTables mirror, ChangePosition at) {
        Map<String, DataType> columns = new LinkedHashMap<>();
        mirror.queue()
                .columns()
                .stream()
                .filter(column -> !ChangeColumns.includes(column.name()))
                .forEach(column -> columns.put(column.name(), column.declaredType()));
        return new ChangePlanner(MirrorSettings.of(mirror), columns, at);
    }

    /**
     * Returns the state to store for a mirror (a copy of a source table) after a value of the source did not fit its column. It holds a
     * question that asks for a new type or, once the user has answered that question, a plan that converts the column.
     */
    MirrorSettings after(SourceEvent.UnfitValue event) {
        String name = event.column();
        DataType type = Objects.requireNonNull(columns.get(name));
        Optional<Answer> answer = now.state()
                .answers()
                .stream()
                .filter(each -> each.kind() == Kind.RETYPE && each.column().equals(name))
                .findFirst();
        if (answer.isEmpty()) {
            boolean isKey = now.history().key().contains(name);
            Stream<DataType> wider = Stream.of(type, MirrorTypes.textFor(type))
                    .map(each -> isKey ? each : TypeTraits.asNullable(each));
            return now.with(now.state()
                    .asking(new Question("A value of the source does not fit column " + name + " of type " + type.text()
                            + ". The error of the Kafka table shows it. Which type does the column get? You can also name another.",
                            Stream.concat(wider.filter(each -> !each.equals(type)), Stream.of(type))
                                    .limit(2)
                                    .map(each -> new Answer(Kind.RETYPE, name, each.text()))
                                    .toList())));
        }
        List<PlannedColumn> planned = columns.entrySet()
                .stream()
                .map(column -> new PlannedColumn(column.getKey(), column.getValue().text(), column.getKey(), false,
                        null))
                .toList();
        TablePlan plan = new TablePlan(now.nextPlan(), "", planned, List.of()).with(answer.get());
        return now.with(now.state().withPlan(plan).logging(at.timeMs(), summaryOf(plan, now.history().key())));
    }

    /**
     * Returns the state to store for a mirror (a copy of a source table) after the source got other columns or another key. It holds a
     * question for the user if the messages leave something open, such as whether a column was renamed or dropped. Otherwise it records the
     * new columns and key, with a plan of the changes if the mirror's tables need any.
     *
     * @param snapshotOnly the columns that only snapshots have had
     */
    MirrorSettings after(SourceEvent.NewLayout sent, Set<String> snapshotOnly) {
        for (String name : sent.layout().names()) {
            if (ChangeColumns.includes(name)) {
                throw new UserException(ErrorCode.BAD_ARGUMENTS, "The source has a column " + name
                        + ", whose name a mirror needs. Leave it out with the connector's column.exclude.list");
            }
        }
        List<String> unsent = new ColumnQuestions(now.history(), sent, now.state().answers(), snapshotOnly).unsent();
        SourceHistory keeping = now.history()
                .noting(notes -> notes.withUnsent(Stream.concat(notes.unsent().stream(), unsent.stream()).toList()));
        SourceEvent.NewLayout event = unsent.isEmpty() ? sent
                : new SourceEvent.NewLayout(keeping.completed(sent.layout(), false), sent.defaults());
        List<Answer> answers = now.state()
                .answers()
                .stream()
                .filter(answer -> isPossible(answer, event.layout()))
                .toList();
        ColumnQuestions questions = new ColumnQuestions(now.history(), event, answers, snapshotOnly);
        Optional<Question> open = questions.first();
        if (open.isPresent()) {
            boolean hasFailed = !answers.equals(now.state().answers())
                    && !answers.contains(now.state().answers().getLast());
            return now.with(now.state()
                    .asking(new Question(
                            (hasFailed ? "The value of the last answer does not fit. " : "") + open.get().text(),
                            open.get().answers())));
        }
        Map<String, String> origins = questions.origins();
        List<String> key = questions.key();
        List<PlannedColumn> planned = new ArrayList<>();
        event.layout()
                .columns()
                .forEach(column -> planned(column, origins.getOrDefault(column.name(), ""), key.contains(column.name()),
                        questions)
                        .ifPresent(planned::add));
        SourceLayout old = now.history().layout();
        // Keep the columns that the user has declared in the Kafka table although the source does not have them yet.
        columns.forEach((name, type) -> {
            if (old.column(name).isEmpty() && event.layout().column(name).isEmpty()) {
                planned.add(new PlannedColumn(name, type.text(), name, false, null));
            }
        });
        boolean deletes = questions.has(Kind.DELETE_ROWS);
        TablePlan plan = new TablePlan(now.nextPlan(), deletes ? at.rowsBefore() : "", planned,
                Stream.concat(columns.keySet().stream(),
                        Stream.of(ChangeColumns.OPERATION).filter(_ -> questions.has(Kind.USE_KEY)))
                        .filter(name -> planned.stream().noneMatch(column -> column.origin().equals(name)))
                        .toList());
        SourceHistory history = (deletes ? keeping.truncated(at.justBefore()) : keeping)
                .after(changeOf(plan, origins),
                        now.history().hasVaryingColumns() ? event.layout().retyped(widest(answers)) : event.layout(),
                        key)
                .noting(notes -> Doubts.afterChange(notes, answers, event.layout(),
                        now.history().hasVaryingColumns() ? List.of() : unsent));
        String summary = summaryOf(plan, key);
        return new MirrorSettings(history, summary.isEmpty() ? now.state().withoutQuestion()
                : now.state().withPlan(plan).logging(at.timeMs(), summary));
    }

    /** Returns the types that the user has chosen, and that take the values of others. Where types vary, those must not be asked about again. */
    private static Map<String, String> widest(List<Answer> answers) {
        return answers.stream()
                .filter(answer -> answer.kind() == Kind.RETYPE
                        && answer.value().matches("(Nullable\\()?(String|Float64)\\)?"))
                .collect(Collectors.toMap(Answer::column, Answer::value, (_, last) -> last));
    }

    /** Whether the answer does not fill a column with a text that its type cannot read. */
    private static boolean isPossible(Answer answer, SourceLayout layout) {
        byte[] text = answer.value().getBytes(StandardCharsets.UTF_8);
        return answer.kind() != Kind.FILL || layout.column(answer.column())
                .map(column -> TypeTraits.plain(MirrorTypes.known(column.parsedType())))
                .filter(type -> new ValueText(type, FormatSettings.defaults(ZoneOffset.UTC)).tryParse(text, 0,
                        text.length, type.newBuilder(1)))
                .isPresent();
    }

    /** Returns the state after a change had NULL in its key. Many rows may have that, so the table cannot store them by their key. */
    MirrorSettings after(SourceEvent.NullKey event) {
        Answer setAside = new Answer(Kind.SET_ASIDE, event.column(), "");
        return now.state().answers().contains(setAside)
                ? now.with(now.state().withoutQuestion())
                        .noting(notes -> notes.with(SourceNotes.Flag.SETS_NULL_KEYS_ASIDE, true))
                : now.with(now.state()
                        .asking(new Question("A row has NULL in column " + event.column()
                                + " of its key, so the key does not tell the rows apart."
                                + " Debezium takes a unique index for the key if a table has no primary key. Give the table one, or set message.key.columns in the connector."
                                + " Are such changes to become dead letters until then?", List.of(setAside))));
    }

    /**
     * Plans the name and type that one column of the source table gets in its copy, the mirror, and from which present column it takes its
     * stored values. The result is empty if the user has left that column out of the mirror.
     *
     * @param origin the column's name before the source's schema change; empty for a new column
     */
    private Optional<PlannedColumn> planned(SourceColumn column, String origin, boolean isKey,
            ColumnQuestions questions) {
        String name = column.name();
        boolean isDeclaredAhead = origin.isEmpty() && columns.containsKey(name)
                && now.history().layout().column(name).isEmpty();
        DataType stored = columns.get(origin);
        if (stored == null && !origin.isEmpty() && !isKey) {
            return Optional.empty();
        }
        if (stored == null) {
            return Optional
                    .of(added(column, isDeclaredAhead ? Objects.requireNonNull(columns.get(name)) : column.parsedType(),
                            isKey, questions));
        }
        DataType type = questions.answer(name, Kind.RETYPE)
                .map(answer -> DataTypes.parse(answer.value()))
                .orElseGet(() -> widened(stored, now.history().layout().column(origin).orElseThrow(), column,
                        questions.event()));
        DataType kept = !isKey ? type : type.equals(stored) && !type.isNullable() ? type : MirrorTypes.ofKey(type);
        return Optional.of(new PlannedColumn(name, kept.text(), origin, !kept.equals(stored), null));
    }

    private DataType widened(DataType stored, SourceColumn old, SourceColumn column, SourceEvent.NewLayout event) {
        DataType arriving = column.parsedType();
        if (!event.layout().isDeclared()) {
            return stored;
        }
        boolean isSame = TypeTraits.plain(old.parsedType()).equals(TypeTraits.plain(arriving));
        DataType type = isSame ? stored : MirrorTypes.common(stored, arriving);
        return stored.isNullable() || (arriving.isNullable() && !old.parsedType().isNullable())
                ? TypeTraits.asNullable(type)
                : type;
    }

    private static PlannedColumn added(SourceColumn column, DataType declared, boolean isKey,
            ColumnQuestions questions) {
        Optional<Answer> answer = questions.answer(column.name(), Kind.FILL, Kind.FILL_WITH_NULL, Kind.DELETE_ROWS);
        Optional<String> value = answer.isPresent() ? answer.filter(each -> each.kind() == Kind.FILL).map(Answer::value)
                : Optional.ofNullable(questions.event().defaults().get(column.name())).map(SourceEvent.Default::text);
        DataType type = MirrorTypes.known(declared);
        return new PlannedColumn(column.name(),
                (isKey ? MirrorTypes.ofKey(type) : value.isEmpty() ? TypeTraits.asNullable(type) : type).text(), "",
                false,
                value.orElse(null));
    }

    private SourceHistory.SchemaChange changeOf(TablePlan plan, Map<String, String> origins) {
        Map<String, String> renamed = new HashMap<>();
        now.history().layout().names().forEach(name -> renamed.put(name, ""));
        origins.forEach((name, old) -> renamed.put(old, name));
        renamed.entrySet().removeIf(entry -> entry.getKey().equals(entry.getValue()));
        Map<String, String> defaults = new HashMap<>();
        plan.columns()
                .forEach(column -> Optional.ofNullable(column.defaultText())
                        .ifPresent(text -> defaults.put(column.name(), text)));
        return new SourceHistory.SchemaChange(at, now.history().layout().hash(), renamed, defaults);
    }

    /**
     * Describes for people how a plan changes a table's columns and key, such as "Dropped a; renamed b to c", for the log in
     * {@code system.mirrors}. The text is empty if the plan changes nothing.
     */
    private String summaryOf(TablePlan plan, List<String> key) {
        List<String> parts = new ArrayList<>();
        plan.dropped().forEach(name -> parts.add("dropped " + name));
        for (PlannedColumn column : plan.columns()) {
            if (column.origin().isEmpty()) {
                parts.add("added " + column.name() + " " + column.type()
                        + (column.defaultText() == null ? ""
                                : " with " + SqlText.string(column.defaultText()) + " in older rows"));
            } else if (!column.origin().equals(column.name())) {
                parts.add("renamed " + column.origin() + " to " + column.name());
            }
            if (column.isRetyped()) {
                parts.add("converted " + column.name() + " to " + column.type());
            }
        }
        if (!key.equals(now.history().key())) {
            parts.add("the key is " + String.join(", ", key));
        }
        if (parts.isEmpty()
                && !plan.columns().stream().map(PlannedColumn::name).toList().equals(List.copyOf(columns.keySet()))) {
            parts.add("the columns have another order");
        }
        String text = String.join("; ", parts);
        return text.isEmpty() ? "" : Character.toUpperCase(text.charAt(0)) + text.substring(1);
    }
}
