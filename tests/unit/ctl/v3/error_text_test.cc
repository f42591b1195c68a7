#include "ctl/v3/client/error_text.h"

#include <doctest/doctest.h>

#include "common/etcd_error.h"
#include "ctl/v3/client/key_range.h"

using namespace quorate;
using namespace quorate::ctl::v3;

TEST_CASE("the end of a prefix is the prefix with its last byte incremented") {
  CHECK(prefix_end("a") == "b");
  CHECK(prefix_end("ab") == "ac");
  CHECK(prefix_end("a\xff") == "b");
  CHECK(prefix_end("a\xff\xff") == "b");
  CHECK(prefix_end("\xff") == kOpenRangeEnd);
  CHECK(prefix_end("") == kOpenRangeEnd);
}

TEST_CASE("known errors show their message alone, others their code too") {
  CHECK(error_text({Code::invalid_argument, "etcdserver: key is not provided"}) ==
        "etcdserver: key is not provided");
  CHECK(error_text({Code::unknown, "etcdserver: user name not found"}) ==
        "etcdserver: user name not found");
  CHECK(error_text({Code::deadline_exceeded, "context deadline exceeded"}) ==
        "context deadline exceeded");
  CHECK(error_text({Code::unknown, "etcdserver: something else"}) ==
        "rpc error: code = Unknown desc = etcdserver: something else");
  CHECK(error_text({Code::unavailable, "error reading from server: EOF"}) ==
        "rpc error: code = Unavailable desc = error reading from server: EOF");
}

TEST_CASE("every known error is found") {
  for (const char* message :
       {"etcdserver: Peer URLs already exists", "etcdserver: key not found",
        "etcdserver: wrong downgrade target version format", "etcdserver: no leader",
        "etcdserver: request timed out, possibly due to connection lost"}) {
    CHECK(quorate::etcd_error::is_defined(message));
  }
  CHECK(!quorate::etcd_error::is_defined("key not found"));
  CHECK(!quorate::etcd_error::is_defined(""));
}

TEST_CASE("an error that a server passes on is shown as it stands") {
  CHECK(error_text({Code::permission_denied, "rpc error: code = Unknown desc = x"}) ==
        "rpc error: code = Unknown desc = x");
}
