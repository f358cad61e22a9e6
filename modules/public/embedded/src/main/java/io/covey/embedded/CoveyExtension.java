package io.covey.embedded;

import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.TestInstanceFactoryContext;
import org.junit.jupiter.api.extension.TestInstancePreConstructCallback;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A JUnit extension that runs a {@link Covey} broker during tests and injects it as a parameter.
 *
 * <p>The lifetime of the broker depends on how the extension is registered:
 *
 * <table>
 * <caption>Registration, and the tests that share one broker</caption>
 * <tr><td>{@code @ExtendWith(CoveyExtension.class)} on a class</td><td>all tests of the class</td></tr>
 * <tr><td>{@code @RegisterExtension} on a static field</td><td>all tests of the class</td></tr>
 * <tr><td>{@code @RegisterExtension} on an instance field</td><td>the tests of one instance</td></tr>
 * <tr><td>{@link #shared}, registered on a static field</td><td>all tests of the JVM</td></tr>
 * </table>
 *
 * <p>It needs JUnit 5.9 or newer.
 */
public final class CoveyExtension
        implements TestInstancePreConstructCallback,
                BeforeAllCallback,
                AfterAllCallback,
                BeforeEachCallback,
                AfterEachCallback,
                ParameterResolver {
    private static final Namespace BROKERS = Namespace.create(CoveyExtension.class);

    private static final Logger LOG = LoggerFactory.getLogger(CoveyExtension.class);

    private final CoveyOptions options;
    private final boolean shared;
    private volatile @Nullable Covey broker;
    private volatile boolean closedAfterSpringTest;

    /** Creates an extension whose brokers require no authentication. */
    public CoveyExtension() {
        this(new CoveyOptions());
    }

    /** Creates an extension whose brokers use the given options. */
    public CoveyExtension(CoveyOptions options) {
        this(options, false);
    }

    private CoveyExtension(CoveyOptions options, boolean shared) {
        this.options = options;
        this.shared = shared;
    }

    /** Returns {@link #shared(CoveyOptions)} with the default options. */
    public static CoveyExtension shared() {
        return shared(new CoveyOptions());
    }

    /**
     * Returns an extension with one broker, which starts on first use and runs until the JVM exits. Use it where clients
     * outlive a test class, as in Spring's cached application contexts. Keep it in a static field, because each call
     * creates another extension.
     */
    public static CoveyExtension shared(CoveyOptions options) {
        return new CoveyExtension(options, true);
    }

    /**
     * Returns the broker of the current test.
     *
     * @throws IllegalStateException if no test is running, unless the extension is {@link #shared}
     */
    public Covey broker() {
        Covey running = shared ? sharedBroker() : broker;
        if (running == null) {
            throw new IllegalStateException(
                    "no broker is running; call broker() during a test, on a field annotated with"
                            + " @RegisterExtension, or use CoveyExtension.shared()");
        }
        return running;
    }

    private synchronized Covey sharedBroker() {
        Covey running = broker;
        if (running == null) {
            running = Covey.start(options);
            broker = running;
        }
        return running;
    }

    /** Starts the broker for a class with the lifecycle {@code PER_CLASS}, whose instance precedes {@link #beforeAll}. */
    @Override
    public void preConstructTestInstance(TestInstanceFactoryContext factory, ExtensionContext context) {
        if (context.getTestInstanceLifecycle().equals(Optional.of(Lifecycle.PER_CLASS))) {
            start(context);
        }
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        start(context);
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        start(context);
    }

    /** Starts a broker, unless one is already running for the test class or an enclosing class. */
    private void start(ExtensionContext context) {
        if (shared) {
            sharedBroker();
        } else if (of(context) == null) {
            if (closedAfterSpringTest) {
                LOG.warn(
                        "starting a new broker, but a cached Spring context may still use the previous one; test={}; use CoveyExtension.shared()",
                        context.getDisplayName());
            }
            Covey started = Covey.start(options);
            context.getStore(BROKERS).put(this, started);
            broker = started;
        }
    }

    private @Nullable Covey of(ExtensionContext context) {
        return context.getStore(BROKERS).get(this, Covey.class);
    }

    @Override
    public void afterEach(ExtensionContext context) {
        stop(context);
    }

    @Override
    public void afterAll(ExtensionContext context) {
        stop(context);
    }

    /** Closes the broker if it was started for this context. */
    private void stop(ExtensionContext context) {
        Covey own = context.getStore(BROKERS).remove(this, Covey.class);
        if (own != null) {
            broker = null;
            own.close();
            closedAfterSpringTest = Arrays.stream(context.getRequiredTestClass().getAnnotations())
                    .anyMatch(
                            annotation -> annotation.annotationType().getName().startsWith("org.springframework."));
        }
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == Covey.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        Covey running = of(context);
        return running == null ? broker() : running;
    }
}
