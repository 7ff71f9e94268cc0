package io.millrace.sql.fragment;

import io.millrace.sql.aggregate.AggregateFunction;
import io.millrace.sql.aggregate.AggregateOrigin;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.CallOrigin;
import io.millrace.sql.expression.Parts;
import io.millrace.sql.expression.ValueSet;
import io.millrace.sql.fragment.FragmentCodes.StepKind;
import io.millrace.sql.fragment.FragmentCodes.ValueKind;
import io.millrace.sql.function.Argument;
import io.millrace.sql.function.builtin.BuiltInFunctions;
import io.millrace.sql.plan.AggregateNode;
import io.millrace.sql.plan.ArrayJoinNode;
import io.millrace.sql.plan.BarrierNode;
import io.millrace.sql.plan.ExchangeNode;
import io.millrace.sql.plan.FilterNode;
import io.millrace.sql.plan.JoinNode;
import io.millrace.sql.plan.LimitByNode;
import io.millrace.sql.plan.LimitNode;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.ProjectNode;
import io.millrace.sql.plan.ScanNode;
import io.millrace.sql.plan.SettingsNode;
import io.millrace.sql.plan.SortNode;
import io.millrace.sql.plan.UnionNode;
import io.millrace.sql.plan.ValuesNode;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.syntax.QualifiedName;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.table.TableDefinition;
import io.millrace.sql.table.TableSpread;
import io.millrace.values.column.ByteText;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBytes;
import io.millrace.values.column.LongColumnBuilder;
import io.millrace.values.column.StringColumnBuilder;
import io.millrace.values.type.DataType;
import java.util.ArrayList;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Writes one fragment, field by field as {@link FragmentReader} reads it. Used once. */
public final class FragmentWriter {
    private final LongColumnBuilder numbers = new LongColumnBuilder(64);
    private final StringColumnBuilder texts = new StringColumnBuilder(16);
    private final List<Column> values = new ArrayList<>();
    private final IdentityHashMap<Object, Integer> written = new IdentityHashMap<>();
    private final Portability portability = new Portability();

    private FragmentWriter() {}

    /** @param fragment has only steps that {@link Portability} allows */
    public static byte[] write(PlanNode fragment, boolean countsRowsBeforeLimit) {
        FragmentWriter out = new FragmentWriter();
        out.numbers.append(FragmentCodes.VERSION);
        out.flag(countsRowsBeforeLimit);
        out.step(fragment);
        return ColumnBytes.encode(
                Stream.concat(Stream.of(out.numbers.build(), out.texts.build()), out.values.stream()).toList());
    }

    private void step(PlanNode step) {
        switch (step) {
            case ScanNode node -> scan(node);
            case ValuesNode _ -> code(StepKind.ONE_ROW);
            case FilterNode node -> {
                begin(StepKind.FILTER, node);
                expression(node.condition());
            }
            case BarrierNode node -> {
                begin(StepKind.BARRIER, node);
                text(node.table());
            }
            case ProjectNode node -> {
                begin(StepKind.PROJECT, node);
                expressions(node.expressions());
                layout(node);
            }
            case ArrayJoinNode node -> {
                begin(StepKind.ARRAY_JOIN, node);
                expressions(node.arrays());
                layout(node);
                flag(node.keepEmpty());
            }
            case AggregateNode node -> {
                begin(StepKind.AGGREGATE, node);
                expressions(node.keys());
                list(node.calls(), call -> {
                    function(call.function());
                    expressions(call.arguments());
                    expression(call.slot());
                });
                layout(node);
                flag(node.oneGroup());
            }
            case SortNode node -> {
                begin(StepKind.SORT, node);
                list(node.keys(), key -> {
                    expression(key.slot());
                    flag(key.descending());
                    flag(key.nullsFirst());
                });
                numbers.append(node.limit());
            }
            case LimitNode node -> {
                begin(StepKind.LIMIT, node);
                numbers.append(node.limit());
                numbers.append(node.offset());
            }
            case LimitByNode node -> {
                begin(StepKind.LIMIT_BY, node);
                expressions(node.keys());
                numbers.append(node.limit());
                numbers.append(node.offset());
            }
            case SettingsNode node when node.definer().isEmpty() -> {
                code(StepKind.SETTINGS);
                settings(node.settings());
                step(node.input());
            }
            case JoinNode node -> join(node);
            case UnionNode node -> {
                code(StepKind.UNION);
                list(node.inputs(), this::step);
                layout(node);
            }
            default -> throw new IllegalArgumentException("not portable: " + step.getClass().getSimpleName());
        }
    }

    private void begin(StepKind kind, PlanNode node) {
        code(kind);
        node.inputs().forEach(this::step);
    }

    private void scan(ScanNode node) {
        TableDefinition table = node.table().definition();
        Optional<TableSpread> spread = node.table().spread();
        spread.ifPresent(portability::restrictTo);
        boolean hasShardNumber = spread.isPresent() && table.column(TableSpread.SHARD_NUMBER).isEmpty();
        code(StepKind.SCAN);
        text(spread.map(TableSpread::source)
                .orElseGet(() -> SqlText.name(QualifiedName.of(table.database(), table.name()))));
        flag(node.request().isFinal());
        list(node.request().columns(), name -> text(hasShardNumber && name.equals(TableSpread.SHARD_NUMBER)
                ? ExchangeNode.ON_SHARD + ExchangeNode.SHARD_NUMBER
                : name));
        layout(node);
        // The filter may be one that stays on the initiator, such as that above a join. The shard's indexes can use it all the same.
        expressions(node.request()
                .filter()
                .stream()
                .flatMap(filter -> Parts.conjuncts(filter.condition()).stream())
                .filter(term -> !term.isVolatile() && portability.allows(term)
                        && Parts.readsOnly(term, node.layout()))
                .toList());
        numbers.append(node.request().limitHint().orElse(Long.MAX_VALUE));
    }

    private void join(JoinNode node) {
        begin(StepKind.JOIN, node);
        expressions(node.leftKeys());
        expressions(node.rightKeys());
        optional(node.pairCondition(), this::expression);
        optional(node.asof(), asof -> {
            expression(asof.left());
            expression(asof.right());
            flag(asof.looksBack());
            flag(asof.isStrict());
        });
        code(node.kind());
        layout(node);
    }

    private void layout(PlanNode node) {
        expressions(node.layout().slots());
    }

    private void expressions(List<? extends Bound> expressions) {
        list(expressions, this::expression);
    }

    private void expression(Bound expression) {
        shared(expression, () -> {
            type(expression.declaredType());
            switch (expression) {
                case Bound.Slot slot -> {
                    code(ValueKind.SLOT);
                    numbers.append(slot.id());
                    text(slot.name());
                }
                case Bound.Constant constant -> {
                    code(ValueKind.CONSTANT);
                    column(constant.value());
                }
                case Bound.Parameter parameter -> {
                    code(ValueKind.PARAMETER);
                    numbers.append(parameter.id());
                }
                case Bound.Call call -> call(call);
                case Bound.HigherOrder call -> {
                    code(ValueKind.HIGHER_ORDER);
                    text(call.name());
                    text(BuiltInFunctions.registry().nameOf(call.function()));
                    expressions(call.parameters());
                    expression(call.body());
                    expressions(call.arrays());
                }
                case Bound.Membership in -> {
                    code(ValueKind.MEMBERSHIP);
                    expressions(in.values());
                    set(in.set());
                    flag(in.negated());
                }
            }
        });
    }

    private void call(Bound.Call call) {
        switch (Objects.requireNonNull(call.origin(), call.function().name())) {
            case CallOrigin.BuiltIn origin -> {
                code(ValueKind.BUILT_IN);
                text(call.function().name());
                list(origin.arguments(), this::argument);
                settings(origin.settings());
                expressions(call.arguments());
            }
            case CallOrigin.Converted(DataType from) -> {
                code(ValueKind.CONVERTED);
                type(from);
                expression(call.arguments().getFirst());
            }
            case CallOrigin.OnShard _ -> {
                code(ValueKind.ON_SHARD);
                text(call.function().name());
            }
        }
    }

    private void function(AggregateFunction function) {
        AggregateOrigin origin = Objects.requireNonNull(function.origin());
        flag(origin instanceof AggregateOrigin.StatesOf);
        switch (origin) {
            case AggregateOrigin.StatesOf(AggregateFunction whole) -> function(whole);
            case AggregateOrigin.Called called -> {
                text(called.name());
                list(called.parameters(), this::argument);
                list(called.types(), this::type);
                type(function.declaredType());
            }
        }
    }

    private void argument(Argument argument) {
        type(argument.type());
        optional(argument.constant(), this::column);
    }

    private void set(ValueSet set) {
        shared(set, () -> {
            list(set.types(), this::type);
            IntStream.range(0, set.types().size()).mapToObj(set::values).forEach(this::column);
        });
    }

    private void settings(SettingValues settings) {
        shared(settings, () -> list(new TreeMap<>(settings.texts()).entrySet(), setting -> {
            text(setting.getKey());
            text(setting.getValue());
        }));
    }

    private void type(DataType type) {
        shared(type, () -> text(type.text()));
    }

    private void column(Column column) {
        shared(column, () -> values.add(column));
    }

    /** Expressions are graphs: written as trees, aliases of aliases would have no end. */
    private void shared(Object item, Runnable writing) {
        Integer number = written.get(item);
        numbers.append(number == null ? FragmentCodes.FIRST_USE : number);
        if (number == null) {
            writing.run();
            written.put(item, written.size());
        }
    }

    private <T> void list(Collection<? extends T> items, Consumer<T> writing) {
        numbers.append(items.size());
        items.forEach(writing);
    }

    private <T> void optional(@Nullable T item, Consumer<T> writing) {
        flag(item != null);
        if (item != null) {
            writing.accept(item);
        }
    }

    private void text(String text) {
        texts.append(ByteText.encode(text));
    }

    private void flag(boolean isSet) {
        numbers.append(isSet ? 1 : 0);
    }

    @SuppressWarnings("EnumOrdinal") // a golden file holds the positions
    private void code(Enum<?> constant) {
        numbers.append(constant.ordinal());
    }
}
