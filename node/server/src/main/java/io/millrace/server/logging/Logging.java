package io.millrace.server.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.filter.ThresholdFilter;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.encoder.Encoder;
import io.millrace.api.configfile.ConfigException;
import io.millrace.server.config.NodeConfig;
import io.millrace.server.config.PathProblem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.LoggerFactory;

/** Sets up Logback from the node's configuration. At the start, and at each reload. */
public final class Logging {
    private static final String PATTERN = "%d{yyyy.MM.dd HH:mm:ss.SSS} [%thread] <%level> %logger{20}: %msg%n%ex{12}";

    private Logging() {}

    /** For interactive commands: only warnings and errors, on standard error. */
    public static void warningsOnly() {
        configure(new NodeConfig.Logger("warn", null));
    }

    /** @throws ConfigException when the log's file cannot be written */
    public static void configure(NodeConfig.Logger config) {
        LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
        List<Appender<ILoggingEvent>> next = appenders(config, context);
        ch.qos.logback.classic.Logger root = context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
        List<Appender<ILoggingEvent>> before = new ArrayList<>();
        root.iteratorForAppenders().forEachRemaining(before::add);
        // Add the new appenders first: a duplicate line is better than a lost one.
        next.forEach(root::addAppender);
        before.forEach(root::detachAppender);
        before.forEach(Appender::stop);
        root.setLevel(Level.toLevel(config.level()));
        // These libraries log every reconnection; the node logs what matters of that itself.
        for (String noisy : new String[] {"org.apache.zookeeper", "org.apache.kafka", "io.netty", "io.grpc",
            "software.amazon", "org.apache.hc", "org.apache.iceberg"}) {
            context.getLogger(noisy).setLevel(Level.WARN);
        }
        context.resetTurboFilterList();
        context.addTurboFilter(new RepeatedLines(InstantSource.system()));
        // These log a stack trace at each retry, once a second.
        for (String noisier : new String[] {"org.apache.zookeeper.ClientCnxn", "org.apache.curator"}) {
            context.getLogger(noisier).setLevel(Level.OFF);
        }
    }

    private static List<Appender<ILoggingEvent>> appenders(NodeConfig.Logger config, LoggerContext context) {
        List<Appender<ILoggingEvent>> appenders = new ArrayList<>();
        if (config.isOnConsole()) {
            ConsoleAppender<ILoggingEvent> console = new ConsoleAppender<>();
            console.setTarget("System.err");
            console.setEncoder(encoder(config, context));
            appenders.add(console);
        }
        if (config.file() != null) {
            appenders.add(file(config.file(), config, context));
        }
        if (config.errorFile() != null) {
            ThresholdFilter warnings = new ThresholdFilter();
            warnings.setLevel("WARN");
            warnings.start();
            try {
                LogFile errors = file(config.errorFile(), config, context);
                errors.addFilter(warnings);
                appenders.add(errors);
            } catch (ConfigException e) {
                // The error log only repeats lines of the main log, and earlier releases did not write it.
                System.err.println("millrace: The node runs without logger.errorlog. " + e.getMessage());
            }
        }
        appenders.forEach(appender -> {
            appender.setContext(context);
            appender.start();
        });
        return appenders;
    }

    private static LogFile file(Path file, NodeConfig.Logger config, LoggerContext context) {
        makeWritable(file);
        return new LogFile(file, config.rotation(), encoder(config, context), InstantSource.system());
    }

    private static Encoder<ILoggingEvent> encoder(NodeConfig.Logger config, LoggerContext context) {
        if (!config.jsonNames().isEmpty()) {
            return new JsonLines(config.jsonNames());
        }
        PatternLayoutEncoder text = new PatternLayoutEncoder();
        text.setContext(context);
        text.setPattern(PATTERN + "%nopex");
        text.start();
        return text;
    }

    /** The step of a reload. Files that were moved away are opened again. */
    public static Runnable followed(NodeConfig.Logger config) {
        if (config.file() != null) {
            makeWritable(config.file());
        }
        return () -> configure(config);
    }

    private static void makeWritable(Path file) {
        try {
            Path directory = file.toAbsolutePath().getParent();
            if (directory != null) {
                Files.createDirectories(directory);
            }
            Files.newOutputStream(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND).close();
        } catch (IOException e) {
            throw new ConfigException("The log " + file + " cannot be written: " + PathProblem.of(e)
                    + ". Fix this, or set another logger.log in the configuration", e);
        }
    }
}
