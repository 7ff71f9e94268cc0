package io.millrace.sql.syntax;

import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Walks and copies syntax trees. They are made of records and lists, so reflection reaches every clause. */
public final class SyntaxTrees {
    /** How to read and to make the nodes of one class. */
    private record NodeClass(List<Method> accessors, Constructor<?> constructor) {}

    /** The JVM looks these up and checks the access anew each time it is asked, and every statement is walked. */
    private static final ClassValue<NodeClass> CLASSES = new ClassValue<>() {
        @Override
        protected NodeClass computeValue(Class<?> type) {
            List<RecordComponent> components = List.of(type.getRecordComponents());
            try {
                NodeClass found = new NodeClass(components.stream().map(RecordComponent::getAccessor).toList(),
                        type.getDeclaredConstructor(
                                components.stream().map(RecordComponent::getType).toArray(Class<?>[]::new)));
                found.accessors().forEach(accessor -> accessor.setAccessible(true));
                found.constructor().setAccessible(true);
                return found;
            } catch (NoSuchMethodException e) {
                throw new IllegalStateException("no canonical constructor in " + type, e);
            }
        }
    };

    private SyntaxTrees() {}

    /** Whether the test holds for the root or a node below it. */
    public static boolean any(@Nullable Object tree, Predicate<Record> test) {
        if (tree instanceof Record node) {
            return test.test(node) || any(components(node), test);
        }
        if (tree instanceof List<?> list) {
            for (Object element : list) {
                if (any(element, test)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Whether an identifier in the tree begins with this name. */
    public static boolean mentions(Object tree, String name) {
        return any(tree, node -> node instanceof Expression.Identifier i && i.parts().getFirst().equals(name));
    }

    /** The root, if it is a node, and all nodes below it. */
    public static Stream<Record> nodes(@Nullable Object tree) {
        List<Record> all = new ArrayList<>();
        var _ = any(tree, node -> !all.add(node));
        return all.stream();
    }

    /** A copy in which each node of the given kind below the root is replaced. What is below such a node is left to {@code change}. */
    @SuppressWarnings("unchecked") // the copy has the class of the root
    public static <T, K> T replaceBelow(T root, Class<K> kind, UnaryOperator<K> change) {
        if (!(root instanceof Record node)) {
            return root;
        }
        List<@Nullable Object> values = components(node);
        values.replaceAll(value -> replace(value, kind, change));
        try {
            return (T) CLASSES.get(node.getClass()).constructor().newInstance(values.toArray());
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot copy " + node.getClass(), e);
        }
    }

    private static <K> @Nullable Object replace(@Nullable Object tree, Class<K> kind, UnaryOperator<K> change) {
        return switch (tree) {
            case null -> null;
            case List<?> list -> list.stream().map(element -> replace(element, kind, change)).toList();
            default -> kind.isInstance(tree) ? change.apply(kind.cast(tree)) : replaceBelow(tree, kind, change);
        };
    }

    /** The values of a node's components, in order. */
    public static List<@Nullable Object> components(Record node) {
        List<Method> accessors = CLASSES.get(node.getClass()).accessors();
        List<@Nullable Object> values = new ArrayList<>(accessors.size());
        for (Method accessor : accessors) {
            try {
                values.add(accessor.invoke(node));
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException("cannot read " + accessor, e);
            }
        }
        return values;
    }
}
