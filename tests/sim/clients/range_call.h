// A client reads all keys at a member, and compares them with the model.
#pragma once

#include <functional>
#include <memory>
#include <vector>

#include "tests/sim/model.h"
#include "tests/sim/replica_member.h"

namespace quorate::sim {

class RangeCall final : public Call,
                        public replica::RangeConsumer,
                        public std::enable_shared_from_this<RangeCall> {
 public:
  // Called with the revision that was read. Not called for a read that failed.
  using Done = std::function<void(std::int64_t revision)>;

  // `at`: 0 for the newest revision.
  RangeCall(ReplicaMember& member, const Model& model, std::int64_t at, Done done)
      : member_{member}, model_{model}, at_{at}, done_{std::move(done)} {}
  ~RangeCall() override;

  void confirm_and_start();  // linearizable
  void start();
  [[nodiscard]] bool is_done() const override { return is_done_; }

 private:
  void on_begin(Revision newest, Revision at) override;
  [[nodiscard]] bool has_capacity() override { return true; }
  bool on_rows(std::span<const mvcc::RowPtr> rows) override;
  void on_done(std::int64_t count, bool has_more) override;
  void on_failed(const Error& error) override;

  ReplicaMember& member_;
  const Model& model_;
  std::int64_t at_;
  Done done_;
  std::shared_ptr<replica::RangeRead> read_;
  std::int64_t revision_ = 0;
  std::vector<mvcc::RowPtr> rows_;
  bool is_done_ = false;
};

}  // namespace quorate::sim
