// pages: reads every key, one page at a time. stream: reads every key in one RangeStream.
#include <cstdio>
#include <memory>
#include <string>

#include <CLI/CLI.hpp>

#include "common/wire.h"
#include "proto/rpc.pb.h"
#include "tests/bench/load/loads.h"
#include "tests/bench/load/loop.h"
#include "tests/bench/load/requests.h"

namespace quorate::bench {
namespace {

struct Options {
  std::int64_t limit = 1000;
  std::int64_t keys = 0;
};

// A summary of a RangeResponse, read without copying.
struct Page {
  std::uint64_t rows = 0;
  std::string_view last_key;
  bool has_more = false;
};

Page read_page(std::string_view response) {
  Page page;
  std::string_view last;
  wire::Reader fields{response};
  while (const auto field = fields.next()) {
    if (field->number == 2) {
      last = field->bytes;
      ++page.rows;
    } else if (field->number == 3) {
      page.has_more = field->value != 0;
    }
  }
  wire::Reader kv{last};
  if (const auto key = kv.next(); key && key->number == 1) page.last_key = key->bytes;
  return page;
}

class Read final : public Listener {
 public:
  Read(const std::string& endpoint, const Options& options)
      : limit_{options.limit}, keys_{options.keys}, pipe_{loop_.connect(endpoint, *this)} {}

  void run() {
    const auto begin = Steady::now();
    keys_ > 0 ? begin_next_part() : begin_from(std::string(1, '\0'));
    loop_.run_until([this] { return is_done_; });
    std::printf("rows=%llu bytes=%llu seconds=%.3f\n", static_cast<unsigned long long>(rows_),
                static_cast<unsigned long long>(bytes_), seconds_since(begin));
  }

  void on_message(Pipe& /*pipe*/, StreamNumber /*stream*/, std::string_view message) override {
    bytes_ += message.size();
    if (limit_ == 0) {  // a RangeStreamResponse, around a RangeResponse
      wire::Reader fields{message};
      while (const auto field = fields.next()) take(read_page(field->bytes));
    } else {
      take(read_page(message));
    }
  }
  void on_end(Pipe& /*pipe*/, StreamNumber /*stream*/) override {
    if (keys_ > 0 && begun_ < keys_) return begin_next_part();
    if (limit_ > 0 && has_more_) return begin_from(next_);
    if (rows_ == 0) give_up("nothing was read");
    is_done_ = true;
  }

 private:
  void begin_next_part() {
    etcdserverpb::RangeRequest request;
    request.set_key(padded(static_cast<std::uint64_t>(begun_), kFillKeyBytes));
    begun_ += limit_;
    request.set_range_end(padded(static_cast<std::uint64_t>(begun_), kFillKeyBytes));
    pipe_.call("/etcdserverpb.KV/Range", request.SerializeAsString());
  }
  void begin_from(const std::string& key) {
    etcdserverpb::RangeRequest request;
    request.set_key(key);
    request.set_range_end(std::string(1, '\0'));
    request.set_limit(limit_);
    const char* method = limit_ == 0 ? "/etcdserverpb.KV/RangeStream" : "/etcdserverpb.KV/Range";
    pipe_.call(method, request.SerializeAsString());
  }

  void take(const Page& page) {
    rows_ += page.rows;
    has_more_ = page.has_more;
    next_ = std::string{page.last_key} + '\0';
  }

  std::int64_t limit_;      // 0: a stream
  std::int64_t keys_;       // 0: pages with a limit instead of an end
  std::int64_t begun_ = 0;  // keys requested so far
  Loop loop_;
  Pipe& pipe_;
  std::string next_;
  std::uint64_t rows_ = 0;
  std::uint64_t bytes_ = 0;
  bool has_more_ = false;
  bool is_done_ = false;
};

}  // namespace

void add_reads(CLI::App& app, Run& run) {
  const auto options = std::make_shared<Options>();
  auto* pages = app.add_subcommand("pages", "read every key, so many at a time");
  pages->add_option("--limit", options->limit)->capture_default_str();
  pages->add_option("--keys", options->keys,
                    "read so many keys that fill made, each page by its bounds");
  pages->callback([&run, options] {
    run.job = [&run, options] { Read{run.endpoint, *options}.run(); };
  });
  app.add_subcommand("stream", "read every key as one stream")->callback([&run] {
    run.job = [&run] { Read{run.endpoint, {.limit = 0}}.run(); };
  });
}

}  // namespace quorate::bench
