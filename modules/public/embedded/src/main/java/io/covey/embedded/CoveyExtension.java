package io.covey.embedded;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * A JUnit extension that runs a {@link Covey} broker during tests and injects it as a parameter.
 *
 * <p>The lifetime of the broker depends on how the extension is registered:
 *
 * <table>
 * <caption>Registration, and the tests that share one broker</caption>
 * <tr><td>{@code @ExtendWith(CoveyExtension.class)} on a class</td><td>all tests of the class</td></tr>
 * <tr><td>{@code @RegisterExtension} on a static field</td><td>all tests of the class</td></tr>
 * <tr><td>{@code @RegisterExtension} on an instance field</td><td>none: each has its own</td></tr>
 * </table>
 *
 * <p>It needs JUnit 5.9 or newer.
 */
public final class CoveyExtension
        implements BeforeAllCallback, AfterAllCallback, BeforeEachCallback, AfterEachCallback, ParameterResolver {
    private static final Namespace BROKERS = Namespace.create(CoveyExtension.class);

    private final CoveyOptions options;
    private volatile @Nullable Covey broker;

    /** Creates an extension whose brokers require no authentication. */
    public CoveyExtension() {
        this(new CoveyOptions());
    }

    /** Creates an extension whose brokers use the given options. */
    public CoveyExtension(CoveyOptions options) {
        this.options = options;
    }

    /**
     * Returns the broker of the current test.
     *
     * @throws IllegalStateException if no test is running
     */
    public Covey broker() {
        Covey running = broker;
        if (running == null) {
            throw new IllegalStateException(
                    "no broker is running; call broker() during a test, on a field annotated with"
                            + " @RegisterExtension");
        }
        return running;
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
        if (of(context) == null) {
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
