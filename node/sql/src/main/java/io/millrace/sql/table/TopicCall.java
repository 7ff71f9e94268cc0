package io.millrace.sql.table;

import io.millrace.sql.syntax.Expression;
import io.millrace.sql.syntax.FromItem;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.syntax.SyntaxTrees;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A call of a table function that looks into Kafka topics, with its arguments computed.
 *
 * @param brokers a string literal, or the identifier of a named collection
 * @param topic   empty for {@link Kind#TOPICS}
 * @param options the {@code key = value} arguments in their order. They may have a password
 */
public record TopicCall(Kind kind, Expression brokers, String topic, Map<String, Literal> options) {
    public TopicCall {
        options = Collections.unmodifiableMap(new LinkedHashMap<>(options));
    }

    /** The functions. */
    public enum Kind {
        TOPICS("kafkaTopics"), MESSAGES("kafkaMessages"), SAMPLE("kafkaSample"), PROPOSAL("proposePipeline");

        private final String function;

        Kind(String function) {
            this.function = function;
        }

        public String function() {
            return function;
        }

        public static Optional<Kind> of(FromItem.Function call) {
            return Stream.of(values())
                    .filter(kind -> call.database() == null && kind.function.equals(call.call().name()))
                    .findFirst();
        }
    }

    @Override
    public String toString() {
        return kind.function() + options.keySet();
    }

    /** Whether a statement has such a call, and so asks the brokers that it names. */
    public static boolean isIn(Statement statement) {
        return SyntaxTrees.any(statement, node -> node instanceof Expression.FunctionCall call
                && Stream.of(Kind.values()).anyMatch(kind -> kind.function().equalsIgnoreCase(call.name())));
    }
}
