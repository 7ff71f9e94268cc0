package io.millrace.server.main;

import io.millrace.api.configfile.ConfigException;
import io.millrace.server.config.ConfigInForce;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandleProxies;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * SIGHUP: the configuration is read again, and log files that were moved away are opened again. Without this the JVM would end at it.
 *
 * <p>{@code sun.misc.Signal} is the only way to a signal that Java has. It is supported, and javac warns of each use all the
 * same, which nothing switches off; so it is taken by name.
 */
final class Hangup {
    private static final Logger LOG = LoggerFactory.getLogger(Hangup.class);

    private Hangup() {}

    /** From now on. The JVM runs each signal in a thread of its own. */
    static void reloads(ConfigInForce config) {
        try {
            Runnable reload = () -> reload(config);
            Class<?> signal = Class.forName("sun.misc.Signal");
            Class<?> handler = Class.forName("sun.misc.SignalHandler");
            MethodHandle run = MethodHandles.publicLookup()
                    .findVirtual(Runnable.class, "run", MethodType.methodType(void.class))
                    .bindTo(reload);
            Object hangup = signal.getConstructor(String.class).newInstance("HUP");
            Object before = signal.getMethod("handle", signal, handler)
                    .invoke(null, hangup, MethodHandleProxies.asInterfaceInstance(handler,
                            MethodHandles.dropArguments(run, 0, signal)));
            if (handler.getField("SIG_IGN").get(null).equals(before)) {
                LOG.info("SIGHUP does not reach this node, because it was started with the signal ignored (for"
                        + " example by nohup); use SYSTEM RELOAD CONFIG to reload the configuration");
            }
        } catch (ReflectiveOperationException e) {
            LOG.info("SIGHUP is not available on this platform; use SYSTEM"
                    + " RELOAD CONFIG to reload the configuration", e);
        }
    }

    private static void reload(ConfigInForce config) {
        try {
            config.reload();
        } catch (ConfigException e) {
            LOG.error("The configuration was not reloaded: {}", e.getMessage());
        }
    }
}
