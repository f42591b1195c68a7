// Serves short ranges on the connection thread that has received them. The main thread only decides
// when the reads of a turn may begin, and at which revision.
//
//   connection thread                          main thread
//   parses the reads of a turn  -- batch -->   ReadIndex, permissions
//   finds, encodes, sends       <- batch ---
//                               -- batch -->   metrics, the log of slow requests
//
// Whatever is unusual goes to the main thread as any other request does, at any of these steps. So
// only the ordinary way knows how to refuse a read, and how to wait for memory or for the disk.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <vector>

#include "server/mvcc/read/short_read.h"
#include "server/net/threads/shortcut.h"
#include "server/v3/direct/read_batch.h"

namespace quorate::v3 {

// Thread: a connection thread; it is made on the main thread.
class DirectReads final : public net::Application {
 public:
  // The arguments must outlive the connection thread.
  DirectReads(const GrpcContext& grpc, const net::Shortcut& place);
  ~DirectReads() override;

  net::ResponderPtr open(const net::RequestHead& head, net::ExchangePtr exchange) override;
  [[nodiscard]] const std::shared_ptr<net::Account>& account() override {
    return place_.relay.account();
  }

 private:
  class Request;
  using Requests = std::vector<boost::intrusive_ptr<Request>>;

  void end_turn();
  void ask_main(ReadBatch batch, Requests requests);
  void serve(ReadBatch batch);
  void serve(const ReadBatch& batch, DirectRead& read, Request& request);

  const GrpcContext& grpc_;  // only the main thread may use its services and metrics
  net::Shortcut place_;
  const mvcc::Store& store_;
  mvcc::ReadResident resident_;
  Requests arrived_;                           // in this turn
  std::map<std::uint64_t, Requests> waiting_;  // by the number of their batch
  std::uint64_t batches_ = 0;
  std::size_t sent_in_turn_ = 0;  // bytes that the budget does not know of yet
};

}  // namespace quorate::v3
