// Ports for servers under test.
#pragma once

namespace quorate::test {

// Returns a free port of the loopback interface. No concurrent test and no later call gets the same
// port: this process reserves it by holding the UDP port of the same number until it exits.
// tests/support/ports.py does the same.
[[nodiscard]] int free_port();

}  // namespace quorate::test
