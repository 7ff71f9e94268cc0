package io.millrace.coordination.ensemble;

import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.ILoggerFactory;
import org.slf4j.IMarkerFactory;
import org.slf4j.Marker;
import org.slf4j.event.Level;
import org.slf4j.helpers.BasicMarkerFactory;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.helpers.NOPMDCAdapter;
import org.slf4j.spi.MDCAdapter;
import org.slf4j.spi.SLF4JServiceProvider;

/**
 * Sends the child's log to its node's. ZooKeeper warns of each connection that fails or ends, once a second while a peer is down, and the
 * node reports the outcome itself. So most of ZooKeeper's warnings become debug lines. The class is public because SLF4J creates it by its
 * name.
 */
public final class PipeLogging implements SLF4JServiceProvider {
    /** The classes whose warnings are about the disk or the certificates. */
    private static final Set<String> IMPORTANT = Set.of("FileTxnLog", "FileSnap", "ReserveFile", "TlsFiles",
            "EnsembleServerMain");
    /** The classes whose errors are about a single connection. */
    private static final Set<String> OF_CONNECTIONS = Set.of("QuorumCnxManager", "LearnerHandler", "Learner",
            "AuthenticationHelper", "NettyServerCnxnFactory", "QuorumPeer");

    @Override
    public ILoggerFactory getLoggerFactory() {
        return name -> new PipeLogger(name.substring(name.lastIndexOf('.') + 1));
    }

    @Override
    public IMarkerFactory getMarkerFactory() {
        return new BasicMarkerFactory();
    }

    @Override
    public MDCAdapter getMDCAdapter() {
        return new NOPMDCAdapter();
    }

    @Override
    public String getRequestedApiVersion() {
        return "2.0";
    }

    @Override
    public void initialize() {}

    private static final class PipeLogger extends LegacyAbstractLogger {
        private static final long serialVersionUID = 1;

        PipeLogger(String className) {
            this.name = className;
        }

        @Override
        protected void handleNormalizedLoggingCall(Level level, Marker marker, String pattern,
                Object @Nullable [] arguments, @Nullable Throwable failure) {
            boolean isImportant = level == Level.ERROR ? !OF_CONNECTIONS.contains(name) : IMPORTANT.contains(name);
            NodePipe.send(isImportant ? NodePipe.Kind.WARN : NodePipe.Kind.DEBUG,
                    name + ": " + MessageFormatter.basicArrayFormat(pattern, arguments)
                            + (failure == null ? "" : ": " + NodePipe.describe(failure)));
        }

        @Override
        protected String getFullyQualifiedCallerName() {
            return PipeLogger.class.getName();
        }

        @Override
        public boolean isTraceEnabled() {
            return false;
        }

        @Override
        public boolean isDebugEnabled() {
            return false;
        }

        @Override
        public boolean isInfoEnabled() {
            return false;
        }

        @Override
        public boolean isWarnEnabled() {
            return true;
        }

        @Override
        public boolean isErrorEnabled() {
            return true;
        }
    }
}
