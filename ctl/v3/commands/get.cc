#include <optional>

#include "ctl/v3/client/error_text.h"
#include "ctl/v3/commands/commands.h"
#include "ctl/v3/commands/kv_requests.h"
#include "ctl/v3/context.h"

namespace quorate::ctl::v3 {
namespace {

class Get final : public ClientCommand {
 public:
  Get()
      : ClientCommand{
            {.use = "get [options] <key> [range_end]",
             .summary = "Get a key or a range of keys",
             .description = "Gets the key, or the keys from <key> up to but not including "
                            "[range_end]: each key on a line, then\nits value. A key that "
                            "does not exist prints nothing.",
             .examples = "  quoratectl get foo\n"
                         "  quoratectl get --prefix app/          # all keys below app/\n"
                         "  quoratectl get a m                    # a <= key < m\n"
                         "  quoratectl get foo --rev=17           # as it was at revision 17\n"
                         "  quoratectl get foo --print-value-only # the value and nothing else\n"
                         "  quoratectl get '' --prefix --keys-only --limit=10",
             .group = Group::key_value}} {
    get_.declare(flags());
  }

  Outcome<> run(Context& context, const std::vector<std::string>& args) override {
    const auto request = get_.request(args);
    if (!request) return request.error();
    const auto client = context.connect();
    if (!client) return client.error();
    const auto response = get_.stream ? stream(**client, *request, context.deadline())
                                      : (*client)->call<pb::RangeResponse>(
                                            "/etcdserverpb.KV/Range", *request, context.deadline());
    if (!response) return Failure{kExitError, error_text(response.error())};
    Printer& printer = context.printer();
    if (get_.count_only && printer.format() != OutputFormat::fields) {
      return bad_args("--count-only is only for `--write-out=fields`");
    }
    if (get_.print_value_only) {
      if (printer.format() != OutputFormat::simple) {
        return bad_args("print-value-only is only for `--write-out=simple`");
      }
      printer.show_values_only();
    }
    return printer.get(*response);
  }

 private:
  static Result<pb::RangeResponse> stream(Client& client, const pb::RangeRequest& request,
                                          Deadline deadline);

  GetFlags get_;
};

// Merges the messages of a streamed response. Keys and values come in order, and the last message
// has the other fields.
Result<pb::RangeResponse> Get::stream(Client& client, const pb::RangeRequest& request,
                                      Deadline deadline) {
  pb::RangeResponse whole;
  const Status done = client.receive(
      "/etcdserverpb.KV/RangeStream", request, deadline, [&](const std::string& bytes) -> Status {
        const auto part = grpc::parse_message<pb::RangeStreamResponse>(bytes);
        if (!part) return part.error();
        whole.MergeFrom(part->range_response());
        return {};
      });
  if (!done) return done.error();
  return whole;
}

}  // namespace

std::unique_ptr<Command> make_get() {
  return std::make_unique<Get>();
}

}  // namespace quorate::ctl::v3
