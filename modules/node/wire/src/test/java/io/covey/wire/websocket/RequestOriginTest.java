package io.covey.wire.websocket;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RequestOriginTest {
    @ParameterizedTest
    @CsvSource(textBlock = """
            # Paho for Python, Paho for C, libwebsockets, and two libraries for Arduino
            mq.example:8083, https://mq.example:8083,                   false, PROGRAM
            mq.example:8083, http://MQ.example:8083,                    false, PROGRAM
            mq.example:8083, http://mq.example,                         false, PROGRAM
            mq.example:8083, file://,                                   false, PROGRAM
            mq.example:8083, https://github.com/gilmaimon/TinyWebsockets, false, PROGRAM
            # A proxy has removed the default port from Host.
            mq.example,      https://mq.example:443,                    false, PROGRAM
            mq.example,      https://mq.example,                        true,  OWN_PAGE
            mq.example:443,  https://mq.example,                        true,  OWN_PAGE
            localhost:8083,  http://localhost:8083,                     true,  OWN_PAGE
            10.0.0.7,        http://10.0.0.7,                           true,  OWN_PAGE
            [::1]:8083,      http://[::1]:8083,                         true,  OWN_PAGE
            # DNS rebinding
            other.example:8083, http://other.example:8083,              true,  FOREIGN_PAGE
            localhost:8083,  https://other.example,                     true,  FOREIGN_PAGE
            localhost:8083,  https://other.example,                     false, FOREIGN_PAGE
            localhost:8083,  http://localhost:3000,                     false, FOREIGN_PAGE
            localhost:8083,  http://localhost,                          true,  FOREIGN_PAGE
            mq.example,      https://mq.example.other.example,          true,  FOREIGN_PAGE
            localhost:8083,  null,                                      false, FOREIGN_PAGE
            localhost:8083,  file://,                                   true,  FOREIGN_PAGE
            """)
    void classifies(String host, String origin, boolean isBrowser, RequestOrigin expected) {
        HttpHeaders headers = new DefaultHttpHeaders().set("Host", host).set("Origin", origin);
        if (isBrowser) {
            headers.set("User-Agent", "Mozilla/5.0 (X11; Linux x86_64)");
        }

        assertThat(RequestOrigin.of(headers)).isEqualTo(expected);
    }
}
