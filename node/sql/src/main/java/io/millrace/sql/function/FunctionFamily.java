package io.millrace.sql.function;

/** Functions that belong together. */
public interface FunctionFamily {
    void register(FunctionRegistry.Registration registration);
}
