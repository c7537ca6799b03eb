Rails.application.routes.draw do
  get "up" => "rails/health#show"
  root to: ->(_) { [200, {}, ["rails"]] }
  post "notes" => ->(_) { [200, {}, [Note.create!.id.to_s]] }
  post "jobs" => ->(_) { [200, {}, [Job.create!.id.to_s]] }
  post "uploads" => lambda { |env|
    File.write("storage/uploads/new", env["rack.input"].read)
    File.rename("storage/uploads/new", "storage/uploads/new.txt")
    [200, {}, []]
  }
end
