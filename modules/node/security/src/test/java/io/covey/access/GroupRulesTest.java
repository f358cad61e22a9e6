package io.covey.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.config.ConfigurationLoader;
import io.covey.connection.spi.IsolatedPermissions;
import io.covey.connection.spi.Permissions;
import io.covey.protocol.QoS;
import io.covey.protocol.topic.Namespace;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GroupRulesTest {
    private static final String GROUP = "$share/ann/orders/#";
    private static final ClientIdentity ANN = new ClientIdentity("$share", "ann", "127.0.0.1", Map.of());

    enum Expected {
        GRANTED,
        ONLY_OWN,
        DENIED
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    allow #                                                  | ONLY_OWN
                    allow orders/#; deny all                                 | ONLY_OWN
                    allow orders/#; deny subscribe +/+/#                     | ONLY_OWN
                    allow #; allow %c/#                                      | ONLY_OWN
                    allow #; allow publish $share/#                          | ONLY_OWN
                    allow #; allow user bob $share/#                         | ONLY_OWN
                    allow #; allow $share/other/#                            | ONLY_OWN
                    allow #; allow $share/ann/orders/1                       | ONLY_OWN
                    allow #; allow $share/#                                  | GRANTED
                    allow #; allow subscribe $share/%u/#                     | GRANTED
                    allow #; allow subscribe $share/+/orders/#               | GRANTED
                    allow #; allow subscribe eq $share/ann/orders/#          | GRANTED
                    allow #; allow user ann $share/ann/#; deny $share/ann/#  | GRANTED
                    allow #; allow user bob $share/ann/#; deny $share/ann/#  | DENIED
                    allow #; deny subscribe $share/ann/#                     | DENIED
                    allow #; deny subscribe eq $share/ann/orders/#           | DENIED
                    allow #; deny $share/#; allow $share/ann/#               | DENIED
                    allow #; deny $share/%{missing}/#                        | DENIED
                    """)
    void theFirstRuleThatNamesAGroupDecidesInEveryNamespace(String rules, Expected expected) {
        AccessControl access = AccessRules.open(
                ConfigurationLoader.load(null, Map.of(), List.of("access.rules=" + rules)), DenialListener.NONE);
        Map<String, Namespace> groups = Map.of(
                GROUP,
                Namespace.GLOBAL,
                Namespace.of("acme").topic(GROUP),
                Namespace.of("acme"),
                "$share/ann/$tenants/+/orders/#",
                Namespace.ALL);

        groups.forEach((group, namespace) -> {
            AtomicReference<Permissions> acl = new AtomicReference<>();
            access.permit(ANN, acl::set);
            Permissions permissions = new IsolatedPermissions(acl.get(), namespace);

            assertThat(permissions.mayJoinForeign(group, QoS.AT_LEAST_ONCE))
                    .as(group)
                    .isEqualTo(expected == Expected.GRANTED);
            assertThat(permissions.mayJoin(group, QoS.AT_LEAST_ONCE)).as(group).isEqualTo(expected != Expected.DENIED);
            assertThat(permissions.mayConsume(group)).as(group).isEqualTo(expected != Expected.DENIED);
        });
        assertThat(access.test(ANN, false, GROUP, QoS.AT_LEAST_ONCE, false).allowed())
                .isEqualTo(expected != Expected.DENIED);
    }
}
