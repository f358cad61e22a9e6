package com.example.thermostat;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;

/** Records the temperatures of rooms. */
@SpringBootApplication
public class ThermostatApplication {
    public static void main(String[] args) {
        SpringApplication.run(ThermostatApplication.class, args);
    }
}
