#include "server/v3/services/check.h"

#include <doctest/doctest.h>

using namespace quorate;
using namespace quorate::v3;
using etcdserverpb::RangeRequest;
using etcdserverpb::TxnRequest;

namespace {

std::string text_of(const Status& status) {
  return status ? "ok" : status.error().message;
}

TxnRequest puts(int count) {
  TxnRequest request;
  for (int i = 0; i < count; ++i) {
    request.add_success()->mutable_request_put()->set_key(std::to_string(i));
  }
  return request;
}

constexpr const char* kNoKey = "etcdserver: key is not provided";
constexpr const char* kTooMany = "etcdserver: too many operations in txn request";

}  // namespace

TEST_CASE("a key must be given, everywhere") {
  CHECK(text_of(check(RangeRequest{})) == kNoKey);
  CHECK(text_of(check(replica::PutView{})) == kNoKey);
  CHECK(text_of(check(etcdserverpb::DeleteRangeRequest{})) == kNoKey);
  TxnRequest txn;
  txn.add_compare();
  CHECK(text_of(check(txn, 128)) == kNoKey);
  txn.Clear();
  txn.add_failure()->mutable_request_txn()->add_success()->mutable_request_put();
  CHECK(text_of(check(txn, 128)) == kNoKey);
  txn.Clear();
  txn.add_success();
  CHECK(text_of(check(txn, 128)) == "etcdserver: key not found");
}

TEST_CASE("a put cannot both keep and set its value, or its lease") {
  replica::PutView put;
  put.key = "k";
  put.ignore_value = put.ignore_lease = true;
  CHECK(text_of(check(put)) == "ok");
  put.value = "v";
  CHECK(text_of(check(put)) == "etcdserver: value is provided");
  put.value = {};
  put.lease = LeaseId{1};
  CHECK(text_of(check(put)) == "etcdserver: lease is provided");
}

TEST_CASE("operations are counted in the longest list, and nested lists share the remainder") {
  CHECK(text_of(check(puts(3), 3)) == "ok");
  CHECK(text_of(check(puts(4), 3)) == kTooMany);
  TxnRequest outer = puts(0);
  *outer.add_success()->mutable_request_txn() = puts(2);
  CHECK(text_of(check(outer, 3)) == "ok");
  CHECK(text_of(check(outer, 2)) == kTooMany);
}

TEST_CASE("a transaction reads only when both its branches do") {
  TxnRequest request;
  CHECK(is_read_only(request));
  CHECK_FALSE(is_serializable(request));
  request.add_compare();
  CHECK_FALSE(is_serializable(request));
  auto* range = request.add_success()->mutable_request_range();
  CHECK(is_read_only(request));
  CHECK_FALSE(is_serializable(request));
  range->set_serializable(true);
  CHECK(is_serializable(request));
  TxnRequest& nested = *request.add_failure()->mutable_request_txn();
  CHECK(is_read_only(request));
  CHECK_FALSE(is_serializable(request));
  nested.add_failure()->mutable_request_delete_range();
  CHECK_FALSE(is_read_only(request));
}

TEST_CASE("a stream refuses every explicit order but ascending keys (etcd 3.7)") {
  RangeRequest request;
  request.set_key("a");
  for (const auto target : {RangeRequest::KEY, RangeRequest::VERSION, RangeRequest::CREATE,
                            RangeRequest::MOD, RangeRequest::VALUE}) {
    request.set_sort_target(target);
    const bool is_key = target == RangeRequest::KEY;
    request.set_sort_order(RangeRequest::NONE);
    CHECK(check_stream(request).has_value());
    request.set_sort_order(RangeRequest::ASCEND);
    CHECK(check_stream(request).has_value() == is_key);
    request.set_sort_order(RangeRequest::DESCEND);
    CHECK_FALSE(check_stream(request).has_value());
  }
}
