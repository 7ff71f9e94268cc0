package io.millrace.sql.function;

/** Functions that belong together. */
interface FunctionFamily {
    void register(FunctionRegistry.Registration registration);
}
