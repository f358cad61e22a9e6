package io.covey.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.Set;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;

class CoveyExtensionTest {
    @Nested
    @ExtendWith(CoveyExtension.class)
    class AtAClass {
        private final Covey ofConstructor;

        AtAClass(Covey broker) {
            ofConstructor = broker;
        }

        @RepeatedTest(2)
        void givesAllTestsTheSameBroker(Covey broker) {
            assertThat(broker).isSameAs(ofConstructor);
        }

        @Nested
        class Within {
            @Test
            void sharesTheBrokerOfTheClassAround(Covey broker) {
                assertThat(broker).isSameAs(ofConstructor);
            }
        }

        @Test
        void runsOnAfterAClassWithin(Covey broker) {
            assertThat(broker.port()).isPositive();
        }
    }

    @Nested
    class AtAStaticField {
        @RegisterExtension
        static final CoveyExtension COVEY = new CoveyExtension();

        private static final Set<Covey> SEEN = new HashSet<>();

        @BeforeAll
        static void isThereBeforeAllTests() {
            SEEN.add(COVEY.broker());
        }

        @RepeatedTest(2)
        void givesAllTestsTheSameBroker(Covey broker) {
            SEEN.add(broker);
            assertThat(SEEN).containsExactly(COVEY.broker());
        }

        @AfterAll
        static void isThereAfterAllTests() {
            assertThat(SEEN).containsExactly(COVEY.broker());
        }
    }

    @Nested
    class AtAFieldOfTheInstance {
        private static final Set<Covey> SEEN = new HashSet<>();

        @RegisterExtension
        final CoveyExtension covey = new CoveyExtension();

        @RepeatedTest(2)
        void givesEachTestABrokerOfItsOwn(Covey broker) {
            assertThat(broker).isSameAs(covey.broker());
            assertThat(SEEN.add(broker)).isTrue();
        }
    }

    @Nested
    @TestInstance(Lifecycle.PER_CLASS)
    @ExtendWith(CoveyExtension.class)
    class WithOneInstancePerClass {
        private final Covey ofConstructor;

        WithOneInstancePerClass(Covey broker) {
            ofConstructor = broker;
        }

        @RepeatedTest(2)
        void injectsTheBrokerIntoTheConstructor(Covey broker) {
            assertThat(broker).isSameAs(ofConstructor);
        }
    }

    @Nested
    @TestInstance(Lifecycle.PER_CLASS)
    class WithOneInstancePerClassAndAStaticField {
        @RegisterExtension
        static final CoveyExtension COVEY = new CoveyExtension();

        private final Covey ofInitializer = COVEY.broker();

        @RepeatedTest(2)
        void startsTheBrokerBeforeTheInstance(Covey broker) {
            assertThat(broker).isSameAs(ofInitializer);
        }

        @AfterAll
        void keepsItUntilTheLastTest() {
            assertThat(COVEY.broker()).isSameAs(ofInitializer);
        }
    }

    abstract static class WithASharedBroker {
        @RegisterExtension
        static final CoveyExtension COVEY = CoveyExtension.shared();

        private static final Covey BEFORE_ANY_CALLBACK = COVEY.broker();

        @Test
        void keepsTheBrokerRunningAcrossClasses(Covey broker) throws MqttException {
            assertThat(broker).isSameAs(BEFORE_ANY_CALLBACK);
            try (MqttClient client = new MqttClient(broker.uri(), "device", null)) {
                client.connect();
                client.disconnect();
            }
        }
    }

    @Nested
    class OneSharingClass extends WithASharedBroker {}

    @Nested
    @TestInstance(Lifecycle.PER_CLASS)
    class AnotherSharingClass extends WithASharedBroker {}

    @Test
    @ExtendWith(CoveyExtension.class)
    void worksAtAMethod(Covey broker) {
        assertThat(broker.port()).isPositive();
    }
}
