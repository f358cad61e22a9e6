package io.covey.tls;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class DerivedKeysTest {
    /** The first 32 bytes of the test vector in RFC 7914, section 11. */
    private static final byte[] VECTOR =
            HexFormat.of().parseHex("55ac046e56e3089fec1691c22544b605f94185216dde0465e68b9d57c20dacbc");

    @Test
    void aKeyDependsOnAllInputsAndNotOnEarlierCallers() {
        Arrays.fill(DerivedKeys.of("passwd", "salt", 1), (byte) 0);

        assertThat(DerivedKeys.of("passwd", "salt", 1)).isEqualTo(VECTOR);
        assertThat(DerivedKeys.of("other", "salt", 1)).isNotEqualTo(VECTOR);
        assertThat(DerivedKeys.of("passwd", "other", 1)).isNotEqualTo(VECTOR);
        assertThat(DerivedKeys.of("passwd", "salt", 2)).isNotEqualTo(VECTOR);
    }

    @Test
    void onlyTheLeastRecentlyUsedKeyIsDerivedAgain() {
        byte[] used = DerivedKeys.cached("used", "salt", 1);
        byte[] unused = DerivedKeys.cached("unused", "salt", 1);

        for (int other = 1; other < DerivedKeys.CACHED_MAX; other++) {
            assertThat(DerivedKeys.cached("used", "salt", 1)).isSameAs(used);
            DerivedKeys.cached("other " + other, "salt", 1);
        }

        assertThat(DerivedKeys.cached("used", "salt", 1)).isSameAs(used);
        assertThat(DerivedKeys.cached("unused", "salt", 1)).isNotSameAs(unused).isEqualTo(unused);
    }
}
