package io.millrace.jmh.cluster;

import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs Flink's SQL in a process with Flink's libraries. It calls them by reflection, so that the build does not need them. */
public final class FlinkMain {
    private FlinkMain() {}

    /** Each argument is a setting, as {@code --name=value}, or a statement. The process ends with the last statement's job. */
    public static void main(String[] args) throws ReflectiveOperationException {
        Map<String, String> settings = Stream.of(args)
                .filter(arg -> arg.startsWith("--"))
                .map(arg -> arg.substring(2).split("=", 2))
                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
        Class<?> configuration = Class.forName("org.apache.flink.configuration.Configuration");
        Class<?> environment = Class.forName("org.apache.flink.table.api.TableEnvironment");
        Object tables = environment.getMethod("create", configuration)
                .invoke(null, configuration.getMethod("fromMap", Map.class).invoke(null, settings));
        for (String statement : Stream.of(args).filter(arg -> !arg.startsWith("--")).toList()) {
            Object result = environment.getMethod("executeSql", String.class).invoke(tables, statement);
            Class.forName("org.apache.flink.table.api.TableResult").getMethod("await").invoke(result);
        }
    }
}
