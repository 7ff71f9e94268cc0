package io.millrace.sql.fragment;

import io.millrace.sql.aggregate.AggregateFunction;
import io.millrace.sql.aggregate.combinator.OwnStates;
import io.millrace.sql.aggregate.registry.AggregateRegistry;
import io.millrace.sql.expression.Bound;
import io.millrace.sql.expression.CallOrigin;
import io.millrace.sql.expression.Layout;
import io.millrace.sql.expression.ValueSet;
import io.millrace.sql.fragment.FragmentCodes.StepKind;
import io.millrace.sql.fragment.FragmentCodes.ValueKind;
import io.millrace.sql.function.Argument;
import io.millrace.sql.function.FunctionBinder;
import io.millrace.sql.function.FunctionDefinition;
import io.millrace.sql.function.Resolved;
import io.millrace.sql.function.builtin.BuiltInFunctions;
import io.millrace.sql.plan.AggregateCall;
import io.millrace.sql.plan.AggregateNode;
import io.millrace.sql.plan.ArrayJoinNode;
import io.millrace.sql.plan.AsofCondition;
import io.millrace.sql.plan.BarrierNode;
import io.millrace.sql.plan.FilterNode;
import io.millrace.sql.plan.JoinNode;
import io.millrace.sql.plan.LimitByNode;
import io.millrace.sql.plan.LimitNode;
import io.millrace.sql.plan.OrderColumn;
import io.millrace.sql.plan.PlanNode;
import io.millrace.sql.plan.ProjectNode;
import io.millrace.sql.plan.SettingsNode;
import io.millrace.sql.plan.SortNode;
import io.millrace.sql.plan.UnionNode;
import io.millrace.sql.plan.ValuesNode;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.column.Column;
import io.millrace.values.column.ColumnBytes;
import io.millrace.values.column.LongColumn;
import io.millrace.values.column.StringColumn;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.registry.DataTypes;
import io.millrace.values.type.DataType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Binds one fragment on a shard. Java evaluates arguments from the left, which is the order of the fields. Used once. */
public final class FragmentReader {
    /** What only the analysis on a shard can make. */
    public interface Binding {
        Bound.Slot newSlot(DataType type, String name);

        /** The constant that this SQL means here. */
        Bound ownValue(String sql);

        /** A plan with the scan's layout. */
        PlanNode rowsOf(Wanted scan);

        /** Plans what a SETTINGS clause applies to. */
        PlanNode withSettings(SettingValues settings, Supplier<PlanNode> planning);
    }

    /**
     * A scan that a fragment asks for.
     *
     * @param source as it would stand after FROM
     * @param conditions no row is wanted that fails one
     * @param limit rows that suffice
     */
    public record Wanted(String source, boolean isFinal, List<String> columns, Layout layout, List<Bound> conditions,
            long limit) {}

    /** @param countsRowsBeforeLimit see {@link QueryContext#showRowsBeforeLimit} */
    public record Fragment(boolean countsRowsBeforeLimit, PlanNode plan) {}

    private final LongColumn numbers;
    private final StringColumn texts;
    private final Iterator<Column> values;
    private final QueryContext context;
    private final Binding binding;
    private final List<Object> known = new ArrayList<>();
    /** The initiator's numbers of slots would meet those that the shard gives to its own. */
    private final Map<Long, Integer> slotIds = new HashMap<>();
    private int nextNumber;
    private int nextText;

    private FragmentReader(List<Column> columns, QueryContext context, Binding binding) {
        if (columns.size() < 2 || !(columns.get(0) instanceof LongColumn longs)
                || !(columns.get(1) instanceof StringColumn strings)) {
            throw unreadable("it does not begin with numbers and texts");
        }
        this.numbers = longs;
        this.texts = strings;
        this.values = columns.listIterator(2);
        this.context = context;
        this.binding = binding;
    }

    /** @throws UserException INCORRECT_DATA (117) if this node would not compute what the initiator means; what the binding throws */
    public static Fragment read(byte[] bytes, QueryContext context, Binding binding) {
        FragmentReader in = new FragmentReader(ColumnBytes.decode(bytes), context, binding);
        long version = in.number();
        if (version != FragmentCodes.VERSION) {
            throw unreadable("it has version " + version + ", and this node reads version " + FragmentCodes.VERSION);
        }
        return new Fragment(in.flag(), in.step());
    }

    private PlanNode step() {
        return switch (code(StepKind.values())) {
            case SCAN ->
                binding.rowsOf(new Wanted(text(), flag(), list(this::text), layout(), expressions(), number()));
            case ONE_ROW -> ValuesNode.oneRow();
            case FILTER -> new FilterNode(step(), expression());
            case BARRIER -> new BarrierNode(step(), text());
            case PROJECT -> new ProjectNode(step(), expressions(), layout());
            case ARRAY_JOIN -> new ArrayJoinNode(step(), expressions(), layout(), flag());
            case AGGREGATE -> new AggregateNode(step(), expressions(),
                    list(() -> new AggregateCall(function(), expressions(), slot())), layout(), flag());
            case SORT -> new SortNode(step(), list(() -> new OrderColumn(slot(), flag(), flag())), number());
            case LIMIT -> new LimitNode(step(), number(), number());
            case LIMIT_BY -> new LimitByNode(step(), list(this::slot), number(), number());
            case SETTINGS -> {
                SettingValues settings = settings();
                yield new SettingsNode(binding.withSettings(settings, this::step), settings);
            }
            case JOIN -> new JoinNode(step(), step(), expressions(), expressions(), flag() ? expression() : null,
                    flag() ? new AsofCondition(expression(), expression(), flag(), flag()) : null,
                    code(JoinNode.Kind.values()), layout());
            case UNION -> new UnionNode(list(this::step), layout());
        };
    }

    private Layout layout() {
        return new Layout(list(this::slot));
    }

    private Bound.Slot slot() {
        return as(Bound.Slot.class, expression());
    }

    private List<Bound> expressions() {
        return list(this::expression);
    }

    private Bound expression() {
        return shared(Bound.class, () -> {
            DataType type = type();
            return switch (code(ValueKind.values())) {
                case SLOT -> new Bound.Slot(slotIds.computeIfAbsent(number(), _ -> binding.newSlot(type, "").id()),
                        type, text());
                case CONSTANT -> new Bound.Constant(type, column());
                case PARAMETER -> new Bound.Parameter((int) number(), type);
                case BUILT_IN -> builtIn(type);
                case CONVERTED -> Bound.Call.converting(BuiltInFunctions.registry(), type(), expression(), type,
                        context.serverZone());
                case ON_SHARD -> binding.ownValue(text());
                case HIGHER_ORDER -> new Bound.HigherOrder(text(), named(text(), context.functions()::findHigherOrder),
                        list(() -> as(Bound.Parameter.class, expression())), expression(), expressions(), type);
                case MEMBERSHIP -> new Bound.Membership(expressions(), set(), flag(), type);
            };
        });
    }

    private Bound builtIn(DataType type) {
        FunctionDefinition function = named(text(), context.functions()::find);
        CallOrigin.BuiltIn origin = new CallOrigin.BuiltIn(list(this::argument), settings());
        Resolved resolved = FunctionBinder.bind(function, origin.arguments(), context.forBinding(origin.settings()));
        requireType(function.name(), resolved.type(), type);
        return new Bound.Call(function, expressions(), type, resolved.kernel(), origin);
    }

    private AggregateFunction function() {
        if (flag()) {
            return OwnStates.making(function());
        }
        String name = text();
        AggregateFunction function = AggregateRegistry.builtIn().bind(name, list(this::argument), list(this::type));
        DataType declared = type();
        requireType(name, function.type(), declared);
        return function.declaredAs(declared);
    }

    private static void requireType(String function, DataType here, DataType wanted) {
        if (!here.valueType().equals(wanted.valueType())) {
            throw unreadable(
                    "function " + function + " gives " + here.text() + " here, and " + wanted.text() + " there");
        }
    }

    private static <T> T named(String name, Function<String, @Nullable T> registry) {
        T function = registry.apply(name);
        if (function == null) {
            throw unreadable("this node has no function " + name);
        }
        return function;
    }

    private Argument argument() {
        return new Argument(type(), flag() ? column() : null);
    }

    private ValueSet set() {
        return shared(ValueSet.class, () -> {
            List<DataType> types = list(this::type);
            Column[] columns = new Column[types.size()];
            Arrays.setAll(columns, _ -> column());
            return new ValueSet(types, columns, columns[0].rowCount());
        });
    }

    private SettingValues settings() {
        return shared(SettingValues.class, () -> SettingValues.ofChecked(list(() -> Map.entry(text(), text())).stream()
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue))));
    }

    private DataType type() {
        return shared(DataType.class, () -> DataTypes.parseDeclared(text()));
    }

    private Column column() {
        return shared(Column.class, () -> {
            if (!values.hasNext()) {
                throw unreadable("a value is missing");
            }
            Column column = values.next();
            context.allowance().hold(column.sizeBytes());
            return column;
        });
    }

    private <T> T shared(Class<T> kind, Supplier<T> reading) {
        long number = number();
        if (number != FragmentCodes.FIRST_USE) {
            return as(kind, known.get(below(number, known.size())));
        }
        T item = reading.get();
        known.add(item);
        return item;
    }

    private static <T> T as(Class<T> kind, Object item) {
        if (!kind.isInstance(item)) {
            throw unreadable("it has something else in place of a " + kind.getSimpleName());
        }
        return kind.cast(item);
    }

    private <T> List<T> list(Supplier<T> reading) {
        List<T> items = new ArrayList<>();
        for (long left = number(); left > 0; left--) {
            items.add(reading.get());
        }
        return items;
    }

    private <T> T code(T[] constants) {
        return constants[below(number(), constants.length)];
    }

    private boolean flag() {
        return number() != 0;
    }

    private long number() {
        return numbers.valueAt(below(nextNumber++, numbers.rowCount()));
    }

    private String text() {
        return texts.stringAt(below(nextText++, texts.rowCount()));
    }

    private static int below(long index, int count) {
        if (index < 0 || index >= count) {
            throw unreadable("it asks for item " + index + " of " + count);
        }
        return (int) index;
    }

    private static UserException unreadable(String why) {
        return new UserException(ErrorCode.INCORRECT_DATA,
                "Cannot run the piece of a query that another node has sent: " + why
                        + ". Check that all nodes run the same release");
    }
}
