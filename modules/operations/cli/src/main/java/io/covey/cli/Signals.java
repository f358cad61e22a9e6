package io.covey.cli;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Installs signal handlers with {@code sun.misc.Signal}, the JDK's only API for that. Uses reflection to avoid a
 * compiler warning that cannot be suppressed.
 */
final class Signals {
    private static final Logger LOG = LoggerFactory.getLogger(Signals.class);

    private Signals() {}

    /**
     * Runs the action on a new thread whenever the named signal, such as HUP, arrives.
     *
     * @return false if the signal cannot be handled, for example because it was ignored when the JVM started, as under
     *     nohup
     */
    static boolean on(String name, Runnable action) {
        try {
            Class<?> signal = Class.forName("sun.misc.Signal");
            Class<?> handler = Class.forName("sun.misc.SignalHandler");
            Object ours = Proxy.newProxyInstance(
                    Signals.class.getClassLoader(), new Class<?>[] {handler}, (proxy, method, arguments) -> {
                        if (method.getName().equals("handle")) {
                            action.run();
                            return null;
                        }
                        return method.invoke(action, arguments); // equals, hashCode, toString
                    });
            Object previous = signal.getMethod("handle", signal, handler)
                    .invoke(null, signal.getConstructor(String.class).newInstance(name), ours);
            return !handler.getField("SIG_IGN").get(null).equals(previous);
        } catch (InvocationTargetException refused) {
            // The JVM was started with -Xrs, or the system has no such signal.
            LOG.debug("cannot install a handler for SIG{}; the JVM's default applies", name, refused);
        } catch (ReflectiveOperationException missing) {
            LOG.warn("this JVM has no signal API; the default handling of SIG{} applies", name, missing);
        }
        return false;
    }
}
