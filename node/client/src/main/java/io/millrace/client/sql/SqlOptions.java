package io.millrace.client.sql;

import io.millrace.api.http.Credentials;
import io.millrace.api.terminal.UsageException;
import io.millrace.client.login.PasswordSource;
import io.millrace.client.login.TlsOptions;
import io.millrace.client.login.TokenSource;
import io.millrace.client.sql.SqlArguments.Given;
import io.millrace.sql.settings.KnownSettings;
import io.millrace.values.error.UserException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What the command line asks for.
 *
 * @param statements the texts to run, in order
 * @param files the paths of scripts, {@code -} for standard input
 * @param format for results without a FORMAT clause, or null for the default
 * @param parameters URL parameters as they are sent: settings by name, query parameters as {@code param_x}
 */
record SqlOptions(String host, int port, String user, PasswordSource password, TokenSource token, TlsOptions tls,
        @Nullable String database, @Nullable String format, List<String> statements, List<String> files,
        Map<String, String> parameters,
        List<ExternalFile> externals, ClientSwitches switches, boolean help) {
    private static final Map<String, String> SYNONYMS = Map.of("queries-file", "file", "output-format", "format");

    SqlOptions {
        statements = List.copyOf(statements);
        files = List.copyOf(files);
        externals = List.copyOf(externals);
        parameters = Map.copyOf(parameters);
    }

    /** @throws UsageException naming the option at fault */
    static SqlOptions parse(List<String> arguments, Map<String, String> environment) {
        SqlArguments line = SqlArguments.read(arguments);
        return of(line, line.operands(), environment);
    }

    /** @param words the statements that were given without an option */
    static SqlOptions of(SqlArguments line, List<String> words, Map<String, String> environment) {
        Map<String, String> values = new LinkedHashMap<>();
        Map<String, String> parameters = new LinkedHashMap<>();
        List<String> files = new ArrayList<>();
        List<Given> options = new ArrayList<>(line.options());
        List<ExternalFile> externals = ExternalFile.take(options);
        ClientDefaults.of(line, environment)
                .forEach((name, value) -> options.addFirst(new Given(name, Optional.of(value))));
        for (Given option : options) {
            String name = option.name().equals("password") && option.value().isEmpty() ? "ask-password"
                    : SYNONYMS.getOrDefault(option.name(), option.name());
            if (name.equals("file")) {
                files.add(option.text());
            } else if (SqlArguments.isSetting(name)) {
                parameters.put(name, checked(name, option.text()));
            } else {
                values.put(name, option.text());
            }
        }
        List<String> statements = new ArrayList<>(words);
        statements.addAll(line.all("query"));
        if (statements.size() > 1 && !words.isEmpty()) {
            throw new UsageException("There are " + statements.size()
                    + " statements; put a statement in one pair of quotes, and several in one text with ; between them");
        }
        if (!statements.isEmpty() && !files.isEmpty()) {
            throw new UsageException("There are a statement and a --file; give one of them");
        }
        boolean isScriptInput = statements.isEmpty() && (files.isEmpty() || files.contains("-"));
        if (externals.stream().filter(ExternalFile::isInput).count() > (isScriptInput ? 0 : 1)) {
            throw new UsageException("Standard input can be one external table or the statements, not more");
        }
        if (ClientSwitches.isOn(values, "no-secure") && line.has("secure")) {
            throw new UsageException("--secure contradicts --no-secure; give one of them");
        }
        if (ClientSwitches.isOn(values, "vertical")) {
            values.put("format", "Vertical");
        }
        if (ClientSwitches.isOn(values, "stacktrace")) {
            parameters.put("stacktrace", "1");
        }
        boolean isSecure = ClientSwitches.isOn(values, "secure");
        return new SqlOptions(values.getOrDefault("host", "127.0.0.1"),
                port(values.getOrDefault("port", isSecure ? "8443" : "8123")),
                values.getOrDefault("user", Credentials.DEFAULT_USER),
                new PasswordSource(Optional.ofNullable(values.get("password")),
                        Optional.ofNullable(values.get("password-file")),
                        ClientSwitches.isOn(values, "ask-password")),
                new TokenSource(Optional.ofNullable(values.get("jwt")), Optional.ofNullable(values.get("jwt-file"))),
                new TlsOptions(isSecure, Optional.ofNullable(values.get("ca-certificate")),
                        ClientSwitches.isOn(values, "accept-invalid-certificate"),
                        Optional.ofNullable(values.get("client-certificate")),
                        Optional.ofNullable(values.get("client-key"))),
                values.get("database"), values.get("format"),
                statements, files, parameters, externals, ClientSwitches.of(values),
                values.containsKey("help"));
    }

    private static String checked(String name, String value) {
        if (SqlArguments.isParameter(name)) {
            return value;
        }
        try {
            return KnownSettings.get().check(name, value);
        } catch (UserException e) {
            throw new UsageException("Option --" + name + ": " + e.getMessage());
        }
    }

    private static int port(String text) {
        if (!text.matches("[0-9]{1,5}") || Integer.parseInt(text) < 1 || Integer.parseInt(text) > 65535) {
            throw new UsageException(
                    "--port is '" + text + "', but must be from 1 to 65535; 8123 is the default, and 8443"
                            + " with --secure");
        }
        return Integer.parseInt(text);
    }

    @Override
    public String toString() {
        return "SqlOptions[host=" + host + ", port=" + port + ", user=" + user + ", database=" + database + ", format="
                + format + ", files=" + files + "]";
    }
}
