package io.millrace.sql.aggregate;

/** From parameters and argument types to a bound function. Stateless. */
@FunctionalInterface
public interface AggregateSignature {
    /** @throws UserException what ClickHouse says of the parameters and arguments */
    AggregateFunction bind(AggregateUse use);
}
